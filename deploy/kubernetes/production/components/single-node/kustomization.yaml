# A single server. To add members later, see "zabra k8s join".
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    kind: StatefulSet
    name: zk
  patch: |-
    - op: replace
      path: /spec/replicas
      value: 1
    - op: replace
      path: /spec/template/spec/containers/0/args/0
      value: --members=1
    - op: remove
      path: /spec/template/spec/topologySpreadConstraints
    - op: remove
      path: /spec/template/spec/affinity
