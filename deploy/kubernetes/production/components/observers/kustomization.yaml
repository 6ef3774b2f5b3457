# Additional non-voting servers for reads. They are not in the member list, can be added and removed
# freely, and have IDs from 101 up.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- observers.yaml
