# helm template my deploy/helm/zookeeper --kube-version 1.30.0 --set replicaCount=5 --set metrics.serviceMonitor.enabled=true --set networkPolicy.enabled=true --set auth.existingSecret=zk-admin --set persistence.storageClass=fast --set extraConfig=extendedTypesEnabled=true --set ioThreads=2 --set ordinals.start=1 --set auth.client.enabled=true --set auth.quorum.enabled=true --set backup.enabled=true --set console.enabled=true --set console.url=https://zk.example.com --set console.existingSecret=zk-console --set dataLogDir=/log --set externalAccess.enabled=true --set metrics.prometheusRule.enabled=true # sources ec403cc405620944
---
# Source: zookeeper/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "zookeeper"
      app.kubernetes.io/instance: "my"
      app.kubernetes.io/component: zookeeper
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - ports:
    - port: client
  - ports:
    - port: metrics
    from:
    - namespaceSelector: {}
  - ports:
    - port: follower
    - port: election
    from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: "zookeeper"
          app.kubernetes.io/instance: "my"
  egress:
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: "zookeeper"
          app.kubernetes.io/instance: "my"
          app.kubernetes.io/component: zookeeper
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    # The pods of OpenShift's DNS listen there, and ports are judged behind the service.
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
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
# Source: zookeeper/templates/keep-backups.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "my-zookeeper-keep"
  labels:
    app.kubernetes.io/component: keep
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/hook: Skip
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
# Source: zookeeper/templates/secrets.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "my-zookeeper-client-auth"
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
# Each rendering generates other passwords. To apply the chart again, set existingSecret.
immutable: true
data:
  users: "em9va2VlcGVy"
  client-password: "eA=="
  server-password: "eA=="
---
# Source: zookeeper/templates/secrets.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "my-zookeeper-quorum-auth"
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
# Each rendering generates other passwords. To apply the chart again, set existingSecret.
immutable: true
data:
  users: "em9va2VlcGVy"
  quorum-learner-password: "eA=="
  quorum-server-password: "eA=="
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
    dataLogDir=/log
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
    zabra.ioThreads=2
    quorum.auth.enableSasl=true
    quorum.auth.learnerRequireSasl=true
    quorum.auth.serverRequireSasl=true
    extendedTypesEnabled=true
  checksum: "60a59163f85d9ad15a2df078fb1bec4ad5ab21db79bbf76c5c94c898146f8e08"
  members: "5"
  replicas: "5"
  fixed: "ordinals.start=1,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim="
  safeguards: "backup.enabled,networkPolicy.enabled"
  logins: "client quorum"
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
  fixed: "ordinals.start=1,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim="
---
# Source: zookeeper/templates/backup.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: "my-zookeeper-backup"
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes:
  - ReadWriteOnce
  storageClassName: "fast"
  resources:
    requests:
      storage: 20Gi
---
# Source: zookeeper/templates/keep-backups.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: "my-zookeeper-keep"
  labels:
    app.kubernetes.io/component: keep
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/hook: Skip
rules:
- apiGroups:
  - ""
  resourceNames:
  - my-zookeeper-backup
  resources:
  - persistentvolumeclaims
  verbs:
  - patch
---
# Source: zookeeper/templates/keep-backups.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "my-zookeeper-keep"
  labels:
    app.kubernetes.io/component: keep
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/hook: Skip
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: "my-zookeeper-keep"
subjects:
- kind: ServiceAccount
  name: "my-zookeeper-keep"
  namespace: "default"
---
# Source: zookeeper/templates/console.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-console"
  labels:
    app.kubernetes.io/component: console
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  selector:
    app.kubernetes.io/component: console
    app.kubernetes.io/instance: my
    app.kubernetes.io/name: zookeeper
  ports:
  - name: http
    port: 2180
    targetPort: http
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
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-1-external"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  type: LoadBalancer
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
    statefulset.kubernetes.io/pod-name: my-zookeeper-1
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-2-external"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  type: LoadBalancer
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
    statefulset.kubernetes.io/pod-name: my-zookeeper-2
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-3-external"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  type: LoadBalancer
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
    statefulset.kubernetes.io/pod-name: my-zookeeper-3
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-4-external"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  type: LoadBalancer
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
    statefulset.kubernetes.io/pod-name: my-zookeeper-4
---
# Source: zookeeper/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "my-zookeeper-5-external"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  type: LoadBalancer
  ports:
  - name: client
    port: 2181
    targetPort: client
  selector:
    app.kubernetes.io/name: "zookeeper"
    app.kubernetes.io/instance: "my"
    app.kubernetes.io/component: zookeeper
    statefulset.kubernetes.io/pod-name: my-zookeeper-5
---
# Source: zookeeper/templates/console.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "my-zookeeper-console"
  labels:
    app.kubernetes.io/component: console
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/component: console
      app.kubernetes.io/instance: my
      app.kubernetes.io/name: zookeeper
  template:
    metadata:
      labels:
        app.kubernetes.io/component: console
        app.kubernetes.io/instance: my
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: zookeeper
    spec:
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
      - name: console
        image: "localhost/zabra:0.6.0"
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        command: [zabra, console]
        args:
        - --listen=0.0.0.0:2180
        - --behind-proxy
        - "--url=https://zk.example.com"
        - --token-file=/etc/zookeeper/console/token
        - "my-zookeeper-1.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-2.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-3.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-4.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-5.my-zookeeper-headless.default.svc.cluster.local:2181"
        ports:
        - name: http
          containerPort: 2180
        readinessProbe:
          tcpSocket:
            port: http
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 500m
            memory: 1Gi
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        - name: console
          mountPath: /etc/zookeeper/console
          readOnly: true
      volumes:
      - name: tmp
        emptyDir: {}
      - name: console
        secret:
          secretName: "zk-console"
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
    zabra/access: 404081ca/1
    zabra/chart: zookeeper
    zabra/layout: zabra
    zabra/pod-checksum: 84e8ab1fb87c7603a1db144a21ddc2f2d9994a5bd39acb77dd59a1656008c5a3
    zabra/replicas: "5"
    zabra/values: 3dc72eae/1
spec:
  serviceName: my-zookeeper-headless
  replicas: 5
  ordinals:
    start: 1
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
        checksum/configuration: "60a59163f85d9ad15a2df078fb1bec4ad5ab21db79bbf76c5c94c898146f8e08"
        checksum/logins: "44a205398840ce01e5e35aace4a0ed5faff27dd22625e7095b0d5a4bdfd9e9c7"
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
        - --replicas-file=/etc/zookeeper/config/replicas
        - --stop-wait=240
        - --omitted=tls.client,tls.quorum
        - "--fixed=ordinals.start=1,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim="
        env:
        - name: ALLOW_ANONYMOUS_LOGIN
          value: "no"
        - name: CLIENT_JVMFLAGS
          value: -Djava.security.auth.login.config=/tmp/zabra-jaas.conf
        - name: SERVER_JVMFLAGS
          value: ""
        - name: ZABRA_FIRST_ORDINAL
          value: "1"
        - name: ZABRA_REVISION_CONFIG
          value: ZGF0YURpcj0vdmFyL2xpYi96b29rZWVwZXIvZGF0YQpkYXRhTG9nRGlyPS9sb2cKdGlja1RpbWU9MjAwMAppbml0TGltaXQ9MTAKc3luY0xpbWl0PTUKbWluU2Vzc2lvblRpbWVvdXQ9NDAwMAptYXhTZXNzaW9uVGltZW91dD00MDAwMAphdXRvcHVyZ2Uuc25hcFJldGFpbkNvdW50PTUKYXV0b3B1cmdlLnB1cmdlSW50ZXJ2YWw9MQpzdGFuZGFsb25lRW5hYmxlZD1mYWxzZQpyZWNvbmZpZ0VuYWJsZWQ9dHJ1ZQpxdW9ydW1MaXN0ZW5PbkFsbElQcz10cnVlCnphYnJhLmVtcHR5TmVlZHNBbGxWb3RlcnM9dHJ1ZQp6YWJyYS5oZWFsdGhQb3J0PTgwODAKemFicmEuaW9UaHJlYWRzPTIKcXVvcnVtLmF1dGguZW5hYmxlU2FzbD10cnVlCnF1b3J1bS5hdXRoLmxlYXJuZXJSZXF1aXJlU2FzbD10cnVlCnF1b3J1bS5hdXRoLnNlcnZlclJlcXVpcmVTYXNsPXRydWUKZXh0ZW5kZWRUeXBlc0VuYWJsZWQ9dHJ1ZQ==
        - name: ZK_CLI_COMPAT
          value: ""
        - name: ZOO_CLIENT_PASSWORD_FILE
          value: /etc/zookeeper/client-auth/client-password
        - name: ZOO_CLIENT_USER
          value: zookeeper
        - name: ZOO_ENABLE_AUTH
          value: "yes"
        - name: ZOO_ENABLE_QUORUM_AUTH
          value: "yes"
        - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
          value: /etc/zookeeper/quorum-auth/quorum-learner-password
        - name: ZOO_QUORUM_LEARNER_USER
          value: zookeeper
        - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/quorum-auth/quorum-server-password
        - name: ZOO_QUORUM_SERVER_USERS_FILE
          value: /etc/zookeeper/quorum-auth/users
        - name: ZOO_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/client-auth/server-password
        - name: ZOO_SERVER_USERS_FILE
          value: /etc/zookeeper/client-auth/users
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
        - name: data-log
          mountPath: /log
        - name: tmp
          mountPath: /tmp
        - name: config
          mountPath: /etc/zookeeper/config
          readOnly: true
        - name: admin
          mountPath: /etc/zookeeper/admin
          readOnly: true
        - name: client-auth
          mountPath: /etc/zookeeper/client-auth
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
          secretName: "zk-admin"
      - name: client-auth
        secret:
          secretName: "my-zookeeper-client-auth"
      - name: quorum-auth
        secret:
          secretName: "my-zookeeper-quorum-auth"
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
      storageClassName: "fast"
      resources:
        requests:
          storage: 10Gi
  - metadata:
      name: data-log
    spec:
      accessModes:
      - ReadWriteOnce
      storageClassName: "fast"
      resources:
        requests:
          storage: 10Gi
---
# Source: zookeeper/templates/backup.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: "my-zookeeper-bind-99a7c4"
  labels:
    app.kubernetes.io/component: bind
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  backoffLimit: 6
  template:
    metadata:
      labels:
        app.kubernetes.io/component: bind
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
      - name: bind
        image: "localhost/zabra:0.6.0"
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        command:
        - test
        args:
        - -d
        - /backup
        env:
        - name: ALLOW_ANONYMOUS_LOGIN
          value: "no"
        - name: CLIENT_JVMFLAGS
          value: -Djava.security.auth.login.config=/tmp/zabra-jaas.conf
        - name: ZABRA_FIRST_ORDINAL
          value: "1"
        - name: ZK_CLI_COMPAT
          value: ""
        - name: ZOO_CLIENT_PASSWORD_FILE
          value: /etc/zookeeper/client-auth/client-password
        - name: ZOO_CLIENT_USER
          value: zookeeper
        - name: ZOO_ENABLE_AUTH
          value: "yes"
        - name: ZOO_ENABLE_QUORUM_AUTH
          value: "yes"
        - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
          value: /etc/zookeeper/quorum-auth/quorum-learner-password
        - name: ZOO_QUORUM_LEARNER_USER
          value: zookeeper
        - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/quorum-auth/quorum-server-password
        - name: ZOO_QUORUM_SERVER_USERS_FILE
          value: /etc/zookeeper/quorum-auth/users
        - name: ZOO_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/client-auth/server-password
        - name: ZOO_SERVER_USERS_FILE
          value: /etc/zookeeper/client-auth/users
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
        - name: client-auth
          mountPath: /etc/zookeeper/client-auth
          readOnly: true
        - name: quorum-auth
          mountPath: /etc/zookeeper/quorum-auth
          readOnly: true
        - name: backup
          mountPath: /backup
      volumes:
      - name: tmp
        emptyDir: {}
      - name: config
        configMap:
          name: "my-zookeeper"
      - name: admin
        secret:
          secretName: "zk-admin"
      - name: client-auth
        secret:
          secretName: "my-zookeeper-client-auth"
      - name: quorum-auth
        secret:
          secretName: "my-zookeeper-quorum-auth"
      - name: backup
        persistentVolumeClaim:
          claimName: "my-zookeeper-backup"
---
# Source: zookeeper/templates/keep-backups.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: "my-zookeeper-keep-730e68"
  labels:
    app.kubernetes.io/component: keep
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
  annotations:
    argocd.argoproj.io/hook: Skip
spec:
  backoffLimit: 6
  ttlSecondsAfterFinished: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/component: keep
        app.kubernetes.io/instance: my
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: zookeeper
    spec:
      restartPolicy: Never
      automountServiceAccountToken: true
      serviceAccountName: "my-zookeeper-keep"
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
      - name: keep
        image: "localhost/zabra:0.6.0"
        imagePullPolicy: IfNotPresent
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        command:
        - node
        - --input-type=module
        - --eval
        - |
          /** Removes the annotation without which kubectl does not prune the claim at the given API path. */
        
          import { readFileSync } from 'node:fs';
        
          const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
          const url = `https://kubernetes.default.svc${process.argv[1]}`;
          const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': null };
          const answer = await fetch(url, {
            method: 'PATCH',
            headers: { authorization: `Bearer ${token}`, 'content-type': 'application/merge-patch+json' },
            body: JSON.stringify({ metadata: { annotations } }),
          });
          if (!answer.ok) throw new Error(`Cannot PATCH ${url}: ${await answer.text()}`);
        args:
        - /api/v1/namespaces/default/persistentvolumeclaims/my-zookeeper-backup
        env:
        - name: ALLOW_ANONYMOUS_LOGIN
          value: "no"
        - name: CLIENT_JVMFLAGS
          value: -Djava.security.auth.login.config=/tmp/zabra-jaas.conf
        - name: NODE_EXTRA_CA_CERTS
          value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
        - name: ZABRA_FIRST_ORDINAL
          value: "1"
        - name: ZK_CLI_COMPAT
          value: ""
        - name: ZOO_CLIENT_PASSWORD_FILE
          value: /etc/zookeeper/client-auth/client-password
        - name: ZOO_CLIENT_USER
          value: zookeeper
        - name: ZOO_ENABLE_AUTH
          value: "yes"
        - name: ZOO_ENABLE_QUORUM_AUTH
          value: "yes"
        - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
          value: /etc/zookeeper/quorum-auth/quorum-learner-password
        - name: ZOO_QUORUM_LEARNER_USER
          value: zookeeper
        - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/quorum-auth/quorum-server-password
        - name: ZOO_QUORUM_SERVER_USERS_FILE
          value: /etc/zookeeper/quorum-auth/users
        - name: ZOO_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/client-auth/server-password
        - name: ZOO_SERVER_USERS_FILE
          value: /etc/zookeeper/client-auth/users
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
        - name: client-auth
          mountPath: /etc/zookeeper/client-auth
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
          secretName: "zk-admin"
          optional: true
      - name: client-auth
        secret:
          secretName: "my-zookeeper-client-auth"
          optional: true
      - name: quorum-auth
        secret:
          secretName: "my-zookeeper-quorum-auth"
          optional: true
---
# Source: zookeeper/templates/backup.yaml
apiVersion: batch/v1
kind: CronJob
metadata:
  name: "my-zookeeper-backup"
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  schedule: "17 2 * * *"
  suspend: false
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 5700
      template:
        metadata:
          labels:
            app.kubernetes.io/component: backup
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
          - name: backup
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
            - backup
            args:
            - --server=my-zookeeper-1.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-2.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-3.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-4.my-zookeeper-headless.default.svc.cluster.local:2181,my-zookeeper-5.my-zookeeper-headless.default.svc.cluster.local:2181
            - --to=/backup
            - --source=my-zookeeper
            - --keep=14
            - --timeout=30m
            - --config=/etc/zookeeper/config
            env:
            - name: ALLOW_ANONYMOUS_LOGIN
              value: "no"
            - name: CLIENT_JVMFLAGS
              value: -Djava.security.auth.login.config=/tmp/zabra-jaas.conf
            - name: ZABRA_FIRST_ORDINAL
              value: "1"
            - name: ZK_CLI_COMPAT
              value: ""
            - name: ZOO_CLIENT_PASSWORD_FILE
              value: /etc/zookeeper/client-auth/client-password
            - name: ZOO_CLIENT_USER
              value: zookeeper
            - name: ZOO_ENABLE_AUTH
              value: "yes"
            - name: ZOO_ENABLE_QUORUM_AUTH
              value: "yes"
            - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
              value: /etc/zookeeper/quorum-auth/quorum-learner-password
            - name: ZOO_QUORUM_LEARNER_USER
              value: zookeeper
            - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
              value: /etc/zookeeper/quorum-auth/quorum-server-password
            - name: ZOO_QUORUM_SERVER_USERS_FILE
              value: /etc/zookeeper/quorum-auth/users
            - name: ZOO_SERVER_PASSWORDS_FILE
              value: /etc/zookeeper/client-auth/server-password
            - name: ZOO_SERVER_USERS_FILE
              value: /etc/zookeeper/client-auth/users
            resources:
              limits:
                memory: 1Gi
              requests:
                cpu: 500m
                memory: 1Gi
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
            - name: client-auth
              mountPath: /etc/zookeeper/client-auth
              readOnly: true
            - name: quorum-auth
              mountPath: /etc/zookeeper/quorum-auth
              readOnly: true
            - name: backup
              mountPath: /backup
          volumes:
          - name: tmp
            emptyDir: {}
          - name: config
            configMap:
              name: "my-zookeeper"
          - name: admin
            secret:
              secretName: "zk-admin"
          - name: client-auth
            secret:
              secretName: "my-zookeeper-client-auth"
          - name: quorum-auth
            secret:
              secretName: "my-zookeeper-quorum-auth"
          - name: backup
            persistentVolumeClaim:
              claimName: "my-zookeeper-backup"
---
# Source: zookeeper/templates/prometheus-rule.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  groups:
  - name: zookeeper
    rules:
    - alert: ZooKeeperDown
      annotations:
        summary: '{{ $labels.pod }} does not answer'
      expr: up{job="my-zookeeper-headless",namespace="default"} == 0
      for: 2m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperNoLeader
      annotations:
        summary: Nobody leads the ensemble
      expr: (max by (namespace, job) (up{job="my-zookeeper-headless",namespace="default"})
        unless on (namespace, job) leader_uptime{job="my-zookeeper-headless",namespace="default"}
        > 0) or absent(up{job="my-zookeeper-headless",namespace="default"})
      for: 1m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperFollowerMissing
      annotations:
        summary: A voter is not in sync; the next failure may cost the quorum
      expr: max by (namespace, job) (synced_followers{job="my-zookeeper-headless",namespace="default"})
        < max by (namespace, job) (quorum_size{job="my-zookeeper-headless",namespace="default"})
        - 1
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperFollowerWithoutVote
      annotations:
        summary: A server follows without a vote, so it adds no fault tolerance
      expr: zabra_unjoined_followers{job="my-zookeeper-headless",namespace="default"}
        > 0
      for: 10m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperRequestsPileUp
      annotations:
        summary: '{{ $labels.pod }} is behind with its requests'
      expr: outstanding_requests{job="my-zookeeper-headless",namespace="default"} >
        500
      for: 2m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperDiskSlow
      annotations:
        summary: The log of {{ $labels.pod }} takes over 50 ms to reach the disk
      expr: rate(fsynctime_sum{job="my-zookeeper-headless",namespace="default"}[5m])
        / rate(fsynctime_count{job="my-zookeeper-headless",namespace="default"}[5m])
        > 50
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperMembersDiffer
      annotations:
        summary: The tree of {{ $labels.pod }} is not the leader's
      expr: digest_mismatches_count{job="my-zookeeper-headless",namespace="default"}
        > 0
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperDataDamaged
      annotations:
        summary: The data of {{ $labels.pod }} is damaged and has not been repaired
      expr: zabra_damaged{job="my-zookeeper-headless",namespace="default"} > 0
      for: 10m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperDataDiverged
      annotations:
        summary: The data of {{ $labels.pod }} may differ from that of the other members
      expr: zabra_diverged{job="my-zookeeper-headless",namespace="default"} > 0
      for: 2m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperDataRepaired
      annotations:
        summary: The data of {{ $labels.pod }} was repaired since its start; check its
          disk
      expr: zabra_repairs{job="my-zookeeper-headless",namespace="default"} > 0
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperScrubFoundDamage
      annotations:
        summary: The scrub found damaged files on {{ $labels.pod }}; check its disk
      expr: increase(zabra_scrub_faults{job="my-zookeeper-headless",namespace="default"}[1h])
        > 0
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperScrubCannotRead
      annotations:
        summary: The scrub cannot read all files of {{ $labels.pod }}
      expr: zabra_scrub_state{job="my-zookeeper-headless",namespace="default"} < 0
      for: 15m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperCertificateExpiring
      annotations:
        summary: A TLS certificate of {{ $labels.pod }} expires in less than 30 days
      expr: (zabra_certificate_expiry_timestamp_seconds{job="my-zookeeper-headless",namespace="default"}
        > 0) - time() < 30 * 86400
      for: 15m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperCertificateExpiryImminent
      annotations:
        summary: A TLS certificate of {{ $labels.pod }} expires in less than 3 days
      expr: (zabra_certificate_expiry_timestamp_seconds{job="my-zookeeper-headless",namespace="default"}
        > 0) - time() < 3 * 86400
      for: 15m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperQuotaAlmostUsed
      annotations:
        summary: A quota on {{ $labels.pod }} is more than 90% used{{ with $labels.key
          }}, at {{ . }}{{ end }}
      expr: zabra_quota_path_used_ratio{job="my-zookeeper-headless",namespace="default"}
        > 0.9 or on (instance) zabra_quota_used_ratio{job="my-zookeeper-headless",namespace="default"}
        > 0.9
      for: 15m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperSequenceHigh
      annotations:
        summary: A sequence counter has used 75% of its range; the log of {{ $labels.pod
          }} names the znode
      expr: zabra_sequence_used_ratio{job="my-zookeeper-headless",namespace="default"}
        > 0.75
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperSequenceAlmostExhausted
      annotations:
        summary: Sequential creates will soon fail; the log of {{ $labels.pod }} names
          the znode
      expr: zabra_sequence_used_ratio{job="my-zookeeper-headless",namespace="default"}
        > 0.95
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperChildListLarge
      annotations:
        summary: A child list takes 75% of jute.maxbuffer; the log of {{ $labels.pod
          }} names the znode
      expr: zabra_child_list_used_ratio{job="my-zookeeper-headless",namespace="default"}
        > 0.75
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperZnodeLarge
      annotations:
        summary: A znode's data takes 75% of jute.maxbuffer; the log of {{ $labels.pod
          }} names the znode
      expr: zabra_znode_used_ratio{job="my-zookeeper-headless",namespace="default"}
        > 0.75
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperMemoryLow
      annotations:
        summary: Memory is low on {{ $labels.pod }}; growth will be refused
      expr: zabra_memory_state{job="my-zookeeper-headless",namespace="default"} > 0
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperDiskLow
      annotations:
        summary: Disk space is low on {{ $labels.pod }}; growth will be refused
      expr: zabra_disk_state{job="my-zookeeper-headless",namespace="default"} > 0
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperRefusingWrites
      annotations:
        summary: Writes that grow the data are refused on {{ $labels.pod }}, for lack
          of memory or disk space
      expr: zabra_refusing_writes{job="my-zookeeper-headless",namespace="default"} >
        0
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperRefusingWatches
      annotations:
        summary: New watches are refused on {{ $labels.pod }}, for lack of memory
      expr: increase(zabra_refused_watches{job="my-zookeeper-headless",namespace="default"}[15m])
        > 0
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperSnapshotFailing
      annotations:
        summary: Snapshots cannot be written on {{ $labels.pod }}
      expr: zabra_snapshot_failing{job="my-zookeeper-headless",namespace="default"}
        > 0
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
  - name: zookeeper-continuous-backup
    rules:
    - alert: ZooKeeperContinuousBackupStale
      annotations:
        summary: The continuous backup is not advancing; its output gives the reason
      expr: time() - zabra_backup_complete_timestamp_seconds{job="my-zookeeper-backup",namespace="default"}
        > 300
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperContinuousBackupDown
      annotations:
        summary: The continuous backup does not answer
      expr: up{job="my-zookeeper-backup",namespace="default"} == 0
      for: 10m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: critical
    - alert: ZooKeeperContinuousBackupSnapshotFailing
      annotations:
        summary: The continuous backup cannot take snapshots, so it deletes no old data
      expr: zabra_backup_snapshot_failing{job="my-zookeeper-backup",namespace="default"}
        > 0
      for: 5m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
  - name: zookeeper-backup-job
    rules:
    - alert: ZooKeeperBackupFailed
      annotations:
        summary: The last scheduled backup failed; see the log of its job
      expr: max by (namespace, cronjob) ((kube_cronjob_status_last_schedule_time{cronjob="my-zookeeper-backup",namespace="default"}
        unless on (namespace, cronjob) (kube_cronjob_status_last_successful_time{cronjob="my-zookeeper-backup",namespace="default"}
        >= on (namespace, cronjob, instance) kube_cronjob_status_last_schedule_time{cronjob="my-zookeeper-backup",namespace="default"}))
        and on (namespace, cronjob) kube_cronjob_status_active{cronjob="my-zookeeper-backup",namespace="default"}
        == 0)
      for: 10m
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperBackupOverdue
      annotations:
        summary: No backup has started on schedule; the CronJob is suspended, or an
          earlier job is stuck
      expr: max by (namespace, cronjob) (time() - kube_cronjob_next_schedule_time{cronjob="my-zookeeper-backup",namespace="default"}
        > 0 or kube_cronjob_spec_suspend{cronjob="my-zookeeper-backup",namespace="default"}
        == 1)
      for: 2h
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
    - alert: ZooKeeperBackupUnmonitored
      annotations:
        summary: A failed backup would go unnoticed, because kube-state-metrics does
          not report its CronJob
      expr: absent(kube_cronjob_spec_suspend{cronjob="my-zookeeper-backup",namespace="default"})
      for: 1h
      labels:
        job: my-zookeeper-headless
        namespace: default
        severity: warning
---
# Source: zookeeper/templates/service-monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: "my-zookeeper"
  labels:
    app.kubernetes.io/component: zookeeper
    app.kubernetes.io/instance: my
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: zookeeper
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "zookeeper"
      app.kubernetes.io/instance: "my"
      app.kubernetes.io/component: zookeeper
  endpoints:
  - port: metrics
    path: /metrics
    interval: 15s
---
# Source: zookeeper/templates/check-job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: "my-zookeeper-check-3719ff"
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
        - --replicas=5
        - --set=my-zookeeper
        - --domain=my-zookeeper-headless.default.svc.cluster.local
        - --secure-port=2281
        - --timeout=4m
        - --members-file=/etc/zookeeper/config/replicas
        - --fixed=ordinals.start=1,persistence.enabled=true,persistence.layout=zabra,containerPorts.client=2181,containerPorts.follower=2888,containerPorts.election=3888,persistence.existingClaim=,persistence.dataLogDir.existingClaim=
        - --omitted-safeguards=networkPolicy.allowExternal
        - --omitted=tls.client,tls.quorum
        env:
        - name: ALLOW_ANONYMOUS_LOGIN
          value: "no"
        - name: CLIENT_JVMFLAGS
          value: -Djava.security.auth.login.config=/tmp/zabra-jaas.conf
        - name: ZABRA_FIRST_ORDINAL
          value: "1"
        - name: ZK_CLI_COMPAT
          value: ""
        - name: ZOO_CLIENT_PASSWORD_FILE
          value: /etc/zookeeper/client-auth/client-password
        - name: ZOO_CLIENT_USER
          value: zookeeper
        - name: ZOO_ENABLE_AUTH
          value: "yes"
        - name: ZOO_ENABLE_QUORUM_AUTH
          value: "yes"
        - name: ZOO_QUORUM_LEARNER_PASSWORD_FILE
          value: /etc/zookeeper/quorum-auth/quorum-learner-password
        - name: ZOO_QUORUM_LEARNER_USER
          value: zookeeper
        - name: ZOO_QUORUM_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/quorum-auth/quorum-server-password
        - name: ZOO_QUORUM_SERVER_USERS_FILE
          value: /etc/zookeeper/quorum-auth/users
        - name: ZOO_SERVER_PASSWORDS_FILE
          value: /etc/zookeeper/client-auth/server-password
        - name: ZOO_SERVER_USERS_FILE
          value: /etc/zookeeper/client-auth/users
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
        - name: client-auth
          mountPath: /etc/zookeeper/client-auth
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
          secretName: "zk-admin"
          optional: true
      - name: client-auth
        secret:
          secretName: "my-zookeeper-client-auth"
          optional: true
      - name: quorum-auth
        secret:
          secretName: "my-zookeeper-quorum-auth"
          optional: true
