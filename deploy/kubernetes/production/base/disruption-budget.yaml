# Evicting one pod at a time preserves a quorum, and still lets a single-pod set be drained.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zk-pdb
  labels:
    app: zk
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: zk
