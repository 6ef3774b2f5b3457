# helm template my deploy/helm/zookeeper --kube-version 1.30.0 --set tls.client.enabled=true --set tls.quorum.enabled=true --set tls.certManager.create=true --set tls.certManager.issuerName=zk-issuer # sources 0434673585696f19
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
    secureClientPort=2281
    client.certReload=true
    ssl.keyStore.location=/etc/zookeeper/tls/tls-combined.pem
    ssl.keyStore.type=PEM
    ssl.trustStore.location=/etc/zookeeper/tls/ca.crt
    ssl.trustStore.type=PEM
    ssl.clientHostnameVerification=false
    sslQuorum=true
    sslQuorumReloadCertFiles=true
    ssl.quorum.keyStore.location=/etc/zookeeper/tls/tls-combined.pem
    ssl.quorum.keyStore.type=PEM
    ssl.quorum.trustStore.location=/etc/zookeeper/tls/ca.crt
    ssl.quorum.trustStore.type=PEM
    ssl.quorum.hostnameVerification=true
    ssl.quorum.clientHostnameVerification=false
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
  - name: client-tls
    port: 2281
    targetPort: client-tls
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
        checksum/configuration: fa0f9e975a17121d0f1cb3b9bb216b73642a0670cea5a1623c3640db913a3924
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
        - --client-port=0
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
        - name: client-tls
          containerPort: 2281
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
        - name: tls
          mountPath: /etc/zookeeper/tls
          readOnly: true
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: config
        configMap:
          name: my-zookeeper
      - name: tls
        secret:
          secretName: my-zookeeper-tls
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
---
# Source: zookeeper/templates/certificate.yaml
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: my-zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/managed-by: Helm
spec:
  secretName: my-zookeeper-tls
  commonName: my-zookeeper
  dnsNames:
  - "*.my-zookeeper-headless.default.svc.cluster.local"
  - my-zookeeper
  - my-zookeeper.default
  - my-zookeeper.default.svc
  - my-zookeeper.default.svc.cluster.local
  usages:
  - server auth
  - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
  additionalOutputFormats:
  - type: CombinedPEM
  issuerRef:
    kind: Issuer
    name: zk-issuer
