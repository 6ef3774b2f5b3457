# Names follow Bitnami's chart where it has them; docs/kubernetes-migration.md lists the rest.
global:
  # Replaces image.registry.
  imageRegistry: ''
  # Added to image.pullSecrets.
  imagePullSecrets: []
  # For claims that name no class.
  defaultStorageClass: ''
  compatibility:
    openshift:
      # auto, force or disabled: leaves user and group ids to OpenShift.
      adaptSecurityContext: auto

nameOverride: ''
fullnameOverride: ''
clusterDomain: cluster.local
commonLabels: {}
commonAnnotations: {}

image:
  registry: localhost
  repository: zabra
  tag: ''
  # sha256:..., instead of the tag.
  digest: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# The voters follow it. 0 stops the ensemble and keeps its members.
replicaCount: 3
# The hooks that change the voters. Their timeout should be below that of Helm.
scaling:
  enabled: true
  # Also in upgrades that keep the size, to repair voters that differ from the pods.
  always: false
  timeout: 4m
# Ordinal of the first pod; Kubernetes 1.27 and later. Its server id is one more.
ordinals:
  start: 0

tickTime: 2000
initLimit: 10
syncLimit: 5
maxClientCnxns: 60
minSessionTimeout: 4000
maxSessionTimeout: 40000
snapCount: null
preAllocSize: null
# MB of data above which a server warns. Growth is refused below resources.limits.memory anyway.
heapSize: null
# System properties, as -Dname=value.
jvmFlags: ''
fourlwCommandsWhitelist: ruok,srvr,stat,mntr,conf,isro
# error, warn, info, debug
logLevel: info
autopurge:
  snapRetainCount: 5
  purgeInterval: 1
# More lines of zoo.cfg.
extraConfig: ''

# Passwords that are not given are generated once, and kept in secrets.
auth:
  # Has the key "password" of the user super, who may change the members.
  existingSecret: ''
  # SASL DIGEST-MD5 for clients.
  client:
    enabled: false
    # False also admits clients without a login; only ACLs protect the data then.
    required: true
    # The login of the chart's jobs and of commands in the pods. Default: the first server user.
    clientUser: ''
    clientPassword: ''
    # The accepted logins, with commas. Default: clientUser, or else "zookeeper".
    serverUsers: ''
    serverPasswords: ''
    # Has the keys "client-password" and "server-password".
    existingSecret: ''
  # The same between members.
  quorum:
    enabled: false
    learnerUser: ''
    learnerPassword: ''
    serverUsers: ''
    serverPasswords: ''
    # Has the keys "quorum-learner-password" and "quorum-server-password".
    existingSecret: ''

containerPorts:
  client: 2181
  tls: 2281
  follower: 2888
  election: 3888
  metrics: 8080

podManagementPolicy: Parallel
updateStrategy:
  type: RollingUpdate
terminationGracePeriodSeconds: 30
# The request for cpu is also the weight on a busy node. No limit for it: a pause costs sessions.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
# Replaces the spreading over nodes.
affinity: {}
# Replaces the spreading over zones.
topologySpreadConstraints: []
priorityClassName: ''
extraEnvVars: []
# Names of a ConfigMap and a Secret with more variables.
extraEnvVarsCM: ''
extraEnvVarsSecret: ''
# These four may contain templates.
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []

serviceAccount:
  create: true
  name: ''
  annotations: {}
automountServiceAccountToken: false

# For the pods of hooks, backups, restores and tests.
jobs:
  # Backups and restores hold all data in memory, so they have the servers' resources instead.
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      memory: 256Mi
  podLabels: {}
  podAnnotations: {}
  extraEnvVars: []
  extraVolumes: []
  extraVolumeMounts: []

startupProbe:
  periodSeconds: 5
  timeoutSeconds: 2
  failureThreshold: 360
readinessProbe:
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 2
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
    - ALL

service:
  type: ClusterIP
  ports:
    client: 2181
    tls: 2281
  nodePorts:
    client: ''
    tls: ''
  loadBalancerSourceRanges: []
  annotations: {}
# One service for each pod, for clients outside the cluster.
externalAccess:
  enabled: false
  type: LoadBalancer
  # One for each pod.
  nodePorts: []
  loadBalancerSourceRanges: []
  annotations: {}

persistence:
  enabled: true
  storageClass: ''
  accessModes:
  - ReadWriteOnce
  size: 10Gi
  annotations: {}
  labels: {}
  selector: {}
  # Only for a single server.
  existingClaim: ''
  # bitnami keeps the log beside the snapshots, as on Bitnami's volumes. It cannot change later.
  layout: zabra
  dataLogDir:
    size: 10Gi
    selector: {}
    existingClaim: ''
# A path gives the log a volume of its own, mounted there. It cannot change later.
dataLogDir: ''
# What becomes of the volumes when the set is deleted, or has fewer pods.
persistentVolumeClaimRetentionPolicy:
  whenDeleted: Retain
  whenScaled: Retain

backup:
  enabled: false
  schedule: 17 2 * * *
  keep: 14
  timeout: 30m
  # The claim stays when the release is uninstalled.
  size: 20Gi
  storageClass: ''
  existingClaim: ''
restore:
  # "latest" or the name of a backup. Needs replicaCount 0 and no data claims.
  backup: ''

pdb:
  create: true
  # Replaces maxUnavailable.
  minAvailable: ''
  maxUnavailable: 1

# TLS for clients alone, or between servers as well; the secret has tls-combined.pem and ca.crt.
tls:
  client:
    enabled: false
    # Whether clients need a certificate: none, want or need.
    auth: need
  quorum:
    enabled: false
  existingSecret: ''
  certManager:
    create: false
    issuerKind: Issuer
    issuerName: ''
    # More names, such as those of externalAccess.
    dnsNames: []

networkPolicy:
  enabled: false
  # False admits only clients in this namespace with the label FULLNAME-client: "true".
  allowExternal: true
  allowExternalEgress: false
  extraIngress: []
  extraEgress: []

metrics:
  serviceMonitor:
    enabled: false
    interval: 15s
    additionalLabels: {}
  # The alerts of files/rules.yml, and your own.
  prometheusRule:
    enabled: false
    additionalLabels: {}
    rules: []
