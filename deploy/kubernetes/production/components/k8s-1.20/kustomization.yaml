# For clusters before 1.21, which lack policy/v1, and before 1.23, which lack PVC retention
# policies.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    kind: PodDisruptionBudget
  patch: |-
    - op: replace
      path: /apiVersion
      value: policy/v1beta1
- target:
    kind: StatefulSet
  patch: |-
    - op: remove
      path: /spec/persistentVolumeClaimRetentionPolicy
