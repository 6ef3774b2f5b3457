# DNS names for the servers, including those that are not ready: they must find each other first.
apiVersion: v1
kind: Service
metadata:
  name: zk-hs
  labels:
    app: zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: zk
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
  - name: server
    port: 2888
    targetPort: server
  - name: leader-election
    port: 3888
    targetPort: leader-election
  - name: metrics
    port: 8080
    targetPort: metrics
  selector:
    app: zk
---
# The Service for clients. It routes only to servers that are ready.
apiVersion: v1
kind: Service
metadata:
  name: zk-cs
  labels:
    app: zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: zk
spec:
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app: zk
