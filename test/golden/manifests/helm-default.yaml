# helm template my deploy/helm/zookeeper --kube-version 1.30.0 # sources 0434673585696f19
---
# Source: zookeeper/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: my-zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
      app.kubernetes.io/instance: my
      app.kubernetes.io/component: zookeeper
---
# Source: zookeeper/templates/config-map.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: my-zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/managed-by: Helm
data:
  zoo.cfg: |
    dataDir=/var/lib/zookeeper/data
    dataLogDir=/var/lib/zookeeper/log
    tickTime=2000
    initLimit=10
    syncLimit=5
    maxClientCnxns=60
    minSessionTimeout=4000
    maxSessionTimeout=40000
    autopurge.snapRetainCount=5
    autopurge.purgeInterval=1
    4lw.commands.whitelist=ruok,srvr,stat,mntr,conf,isro
    standaloneEnabled=false
    reconfigEnabled=true
    quorumListenOnAllIPs=true
    zabra.emptyNeedsAllVoters=true
    zabra.healthPort=8080
    zabra.logLevel=info
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: my-zookeeper-headless
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/managed-by: Helm
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
  - name: follower
    port: 2888
    targetPort: follower
  - name: election
    port: 3888
    targetPort: election
  - name: metrics
    port: 8080
    targetPort: metrics
  selector:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: my-zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/managed-by: Helm
spec:
  type: ClusterIP
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
---
# Source: zookeeper/templates/stateful-set.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: my-zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/managed-by: Helm
spec:
  serviceName: my-zookeeper-headless
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
      app.kubernetes.io/instance: my
      app.kubernetes.io/component: zookeeper
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/instance: my
        app.kubernetes.io/component: zookeeper
        app.kubernetes.io/managed-by: Helm
      annotations:
        checksum/configuration: c2e0693850378e8c990128b1622fd9a6c0f91ad41c22064698bd7e8454259ee6
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: zookeeper
            app.kubernetes.io/instance: my
            app.kubernetes.io/component: zookeeper
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: zookeeper
                  app.kubernetes.io/instance: my
                  app.kubernetes.io/component: zookeeper
      containers:
      - name: zookeeper
        image: localhost/zabra:0.3.0
        imagePullPolicy: IfNotPresent
        command:
        - zabra
        - k8s
        - start
        args:
        - --members=3
        - --client-port=2181
        - --quorum-port=2888
        - --election-port=3888
        env:
        - name: SERVER_JVMFLAGS
          value: -Xmx768m
        - name: ZK_CLI_COMPAT
          value: ''
        - name: ZABRA_FIRST_ORDINAL
          value: "0"
        ports:
        - name: client
          containerPort: 2181
        - name: follower
          containerPort: 2888
        - name: election
          containerPort: 3888
        - name: metrics
          containerPort: 8080
        startupProbe:
          httpGet:
            path: /started
            port: metrics
          failureThreshold: 360
          periodSeconds: 5
          timeoutSeconds: 2
        readinessProbe:
          httpGet:
            path: /ready
            port: metrics
          failureThreshold: 2
          periodSeconds: 2
          timeoutSeconds: 2
        livenessProbe:
          httpGet:
            path: /live
            port: metrics
          failureThreshold: 6
          periodSeconds: 10
          timeoutSeconds: 5
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 500m
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: data
          mountPath: /var/lib/zookeeper
        - name: config
          mountPath: /etc/zookeeper/config
          readOnly: true
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: config
        configMap:
          name: my-zookeeper
      - name: tmp
        emptyDir: {}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
