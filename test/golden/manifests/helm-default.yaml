# helm template my deploy/helm/zookeeper --kube-version 1.30.0 # sources ec403cc405620944
---
# Source: zookeeper/templates/disruption-budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "zookeeper"
      app.kubernetes.io/instance: "my"
      app.kubernetes.io/component: zookeeper
---
# Source: zookeeper/templates/member-token.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "my-zookeeper-members"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
automountServiceAccountToken: false
---
# Source: zookeeper/templates/service-account.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
automountServiceAccountToken: false
---
# Source: zookeeper/templates/member-token.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "my-zookeeper-members"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kubernetes.io/service-account.name: my-zookeeper-members
    kustomize.toolkit.fluxcd.io/prune: disabled
type: kubernetes.io/service-account-token
---
# Source: zookeeper/templates/secrets.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "my-zookeeper-admin"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
data:
  password: "eA=="
---
# Source: zookeeper/templates/config-map.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
data:
  live.cfg: |
    maxClientCnxns=60
    4lw.commands.whitelist=ruok,srvr,stat,mntr,conf,isro,hash,topc
    zabra.logLevel=info
  zoo.cfg: |
    dataDir=/var/lib/zookeeper/data
    dataLogDir=/var/lib/zookeeper/log
    tickTime=2000
    initLimit=10
    syncLimit=5
    minSessionTimeout=4000
    maxSessionTimeout=40000
    autopurge.snapRetainCount=5
    autopurge.purgeInterval=1
    standaloneEnabled=false
    reconfigEnabled=true
    quorumListenOnAllIPs=true
    zabra.emptyNeedsAllVoters=true
    zabra.healthPort=8080
    quorum.auth.enableSasl=true
    quorum.auth.learnerRequireSasl=true
    quorum.auth.serverRequireSasl=true
  checksum: "232703a2bd2b99088c2fa3f6127d9bc3f6fb0ad67e2a621b09b5dfa6c4376058"
  members: "3"
  replicas: "3"
  fixed: "ordinals.start=0,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim="
  safeguards: ""
  logins: "quorum"
---
# Source: zookeeper/templates/config-map.yaml
# kubectl does not wait for the check. These values keep a pod from starting on other volumes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: "my-zookeeper-fixed"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
immutable: true
data:
  fixed: "ordinals.start=0,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim="
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-headless"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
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
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  type: ClusterIP
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
---
# Source: zookeeper/templates/stateful-set.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    zabra/access: 6bde4ebe/1
    zabra/chart: zookeeper
    zabra/layout: zabra
    zabra/pod-checksum: 770eef22386bfc2360d15eb53bec475db6f3e7482f26fa2a61308055b978632f
    zabra/replicas: "3"
    zabra/values: 4b0a2758/1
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
      app.kubernetes.io/name: "zookeeper"
      app.kubernetes.io/instance: "my"
      app.kubernetes.io/component: zookeeper
  template:
    metadata:
      labels:
        app.kubernetes.io/component: zookeeper
        app.kubernetes.io/instance: my
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: zookeeper
      annotations:
        checksum/configuration: "232703a2bd2b99088c2fa3f6127d9bc3f6fb0ad67e2a621b09b5dfa6c4376058"
        checksum/logins: "091b95087394ed612e09f23b2a475d3ab06016e3dc78236af314d3dda9e20145"
    spec:
      serviceAccountName: "my-zookeeper"
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 270
      enableServiceLinks: false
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
            app.kubernetes.io/name: "zookeeper"
            app.kubernetes.io/instance: "my"
            app.kubernetes.io/component: zookeeper
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: "zookeeper"
                  app.kubernetes.io/instance: "my"
                  app.kubernetes.io/component: zookeeper
      containers:
      - name: zookeeper
        image: "localhost/zabra:0.6.0"
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        command:
        - zabra
        - k8s
        - start
        args:
        - --members-file=/etc/zookeeper/config/members
        - --client-port=2181
        - --quorum-port=2888
        - --election-port=3888
        - --join-open-members
        - --replicas-file=/etc/zookeeper/config/replicas
        - --stop-wait=240
        - --omitted=auth.client,tls.client,tls.quorum
        - "--fixed=ordinals.start=0,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim="
        env:
        - name: SERVER_JVMFLAGS
          value: ""
        - name: ZABRA_FIRST_ORDINAL
          value: "0"
        - name: ZABRA_REVISION_CONFIG
          value: ZGF0YURpcj0vdmFyL2xpYi96b29rZWVwZXIvZGF0YQpkYXRhTG9nRGlyPS92YXIvbGliL3pvb2tlZXBlci9sb2cKdGlja1RpbWU9MjAwMAppbml0TGltaXQ9MTAKc3luY0xpbWl0PTUKbWluU2Vzc2lvblRpbWVvdXQ9NDAwMAptYXhTZXNzaW9uVGltZW91dD00MDAwMAphdXRvcHVyZ2Uuc25hcFJldGFpbkNvdW50PTUKYXV0b3B1cmdlLnB1cmdlSW50ZXJ2YWw9MQpzdGFuZGFsb25lRW5hYmxlZD1mYWxzZQpyZWNvbmZpZ0VuYWJsZWQ9dHJ1ZQpxdW9ydW1MaXN0ZW5PbkFsbElQcz10cnVlCnphYnJhLmVtcHR5TmVlZHNBbGxWb3RlcnM9dHJ1ZQp6YWJyYS5oZWFsdGhQb3J0PTgwODAKcXVvcnVtLmF1dGguZW5hYmxlU2FzbD10cnVlCnF1b3J1bS5hdXRoLmxlYXJuZXJSZXF1aXJlU2FzbD10cnVlCnF1b3J1bS5hdXRoLnNlcnZlclJlcXVpcmVTYXNsPXRydWU=
        - name: ZK_CLI_COMPAT
          value: ""
        - name: ZOO_ENABLE_QUORUM_AUTH
          value: "yes"
        - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
          value: /etc/zookeeper/quorum-auth/token
        - name: ZOO_QUORUM_LEARNER_USER
          value: zookeeper
        - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/quorum-auth/token
        - name: ZOO_QUORUM_SERVER_USERS
          value: zookeeper
        ports:
        - name: client
          containerPort: 2181
        - name: follower
          containerPort: 2888
        - name: election
          containerPort: 3888
        - name: metrics
          containerPort: 8080
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /live
            port: metrics
          periodSeconds: 10
          terminationGracePeriodSeconds: 30
          timeoutSeconds: 5
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: /ready
            port: metrics
          periodSeconds: 2
          timeoutSeconds: 2
        startupProbe:
          failureThreshold: 360
          httpGet:
            path: /started
            port: metrics
          periodSeconds: 5
          timeoutSeconds: 2
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 500m
            memory: 1Gi
        volumeMounts:
        - name: data
          mountPath: /var/lib/zookeeper
        - name: tmp
          mountPath: /tmp
        - name: config
          mountPath: /etc/zookeeper/config
          readOnly: true
        - name: admin
          mountPath: /etc/zookeeper/admin
          readOnly: true
        - name: quorum-auth
          mountPath: /etc/zookeeper/quorum-auth
          readOnly: true
        - name: fixed
          mountPath: /etc/zookeeper/fixed
          readOnly: true
      volumes:
      - name: tmp
        emptyDir: {}
      - name: config
        configMap:
          name: "my-zookeeper"
      - name: admin
        secret:
          secretName: "my-zookeeper-admin"
      - name: quorum-auth
        secret:
          secretName: "my-zookeeper-members"
      - name: fixed
        configMap:
          name: my-zookeeper-fixed
          optional: true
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
# Source: zookeeper/templates/check-job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: "my-zookeeper-check-0bd8e3"
  labels:
    app.kubernetes.io/component: check
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 300
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        app.kubernetes.io/component: check
        app.kubernetes.io/instance: my
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: zookeeper
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: check
        image: "localhost/zabra:0.6.0"
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        command:
        - zabra
        - k8s
        - check
        args:
        - --client-port=2181
        - --quorum-port=2888
        - --election-port=3888
        - --replicas=3
        - --set=my-zookeeper
        - --domain=my-zookeeper-headless.default.svc.cluster.local
        - --secure-port=2281
        - --timeout=4m
        - --members-file=/etc/zookeeper/config/replicas
        - --fixed=ordinals.start=0,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim=
        - --omitted-safeguards=backup.enabled,networkPolicy.enabled
        - --omitted=auth.client,tls.client,tls.quorum
        env:
        - name: ZABRA_FIRST_ORDINAL
          value: "0"
        - name: ZK_CLI_COMPAT
          value: ""
        - name: ZOO_ENABLE_QUORUM_AUTH
          value: "yes"
        - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
          value: /etc/zookeeper/quorum-auth/token
        - name: ZOO_QUORUM_LEARNER_USER
          value: zookeeper
        - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/quorum-auth/token
        - name: ZOO_QUORUM_SERVER_USERS
          value: zookeeper
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 100m
            memory: 128Mi
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: config
          mountPath: /etc/zookeeper/config
          readOnly: true
        - name: admin
          mountPath: /etc/zookeeper/admin
          readOnly: true
        - name: quorum-auth
          mountPath: /etc/zookeeper/quorum-auth
          readOnly: true
      volumes:
      - name: tmp
        emptyDir: {}
      - name: config
        configMap:
          name: "my-zookeeper"
          optional: true
      - name: admin
        secret:
          secretName: "my-zookeeper-admin"
          optional: true
      - name: quorum-auth
        secret:
          secretName: "my-zookeeper-members"
          optional: true
