# Combines several components. List those that add objects before those that patch them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
components:
- ../../components/observers
- ../../components/backup
- ../../components/metrics
- ../../components/networkpolicy
- ../../components/tls
