apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zk
  labels:
    app: zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: zk
spec:
  serviceName: zk-hs
  # Fewer only after "zabra k8s leave", more before "zabra k8s join".
  replicas: 3
  # All at once: they need each other to become ready. Updates go one by one all the same.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app: zk
  template:
    metadata:
      labels:
        app: zk
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/instance: zk
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app: zk
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: zk
      containers:
      - name: zookeeper
        image: localhost/zabra:0.3.0
        imagePullPolicy: IfNotPresent
        command:
        - zabra
        - k8s
        - start
        # How many the ensemble begins with. Never changed later: who votes is on the volumes.
        args:
        - --members=3
        env:
        # The budget of the data; the rest of the limit below is for what surrounds it.
        - name: SERVER_JVMFLAGS
          value: -Xmx768m
        # The image's shell prints as 3.4 does, for the tutorial; here as 3.9.
        - name: ZK_CLI_COMPAT
          value: ''
        # As .spec.ordinals.start, where the set has one: Kubernetes does not tell its pods.
        - name: ZABRA_FIRST_ORDINAL
          value: '0'
        ports:
        - name: client
          containerPort: 2181
        - name: server
          containerPort: 2888
        - name: leader-election
          containerPort: 3888
        - name: metrics
          containerPort: 8080
        # Loading takes as long as there is data: half an hour here.
        startupProbe:
          httpGet:
            path: /started
            port: metrics
          periodSeconds: 5
          timeoutSeconds: 2
          failureThreshold: 360
        # Leader, or in step with it: this gates the next pod of an update.
        readinessProbe:
          httpGet:
            path: /ready
            port: metrics
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 2
        # The process turns. Never the quorum: a restart does not bring back the others.
        livenessProbe:
          httpGet:
            path: /live
            port: metrics
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        resources:
          # Also its weight on a busy node, beside what others ask for. No limit: a pause costs sessions.
          requests:
            cpu: 500m
            memory: 1Gi
          limits:
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: datadir
          mountPath: /var/lib/zookeeper
        - name: config
          mountPath: /etc/zookeeper/config
          readOnly: true
        - name: admin
          mountPath: /etc/zookeeper/admin
          readOnly: true
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: config
        configMap:
          name: zk-config
      # Key "password": who may change the members. Without the secret nobody may.
      - name: admin
        secret:
          secretName: zk-admin
          optional: true
      - name: tmp
        emptyDir: {}
  volumeClaimTemplates:
  - metadata:
      name: datadir
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
