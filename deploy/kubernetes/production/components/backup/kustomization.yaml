# A nightly backup to a separate volume.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- cron-job.yaml
