# Value names match Bitnami's chart where possible. docs/guides/kubernetes-migration.md lists the
# rest.
global:
  # Overrides image.registry.
  imageRegistry: ''
  # Added to image.pullSecrets.
  imagePullSecrets: []
  # Storage class for volume claims that do not specify one.
  defaultStorageClass: ''
  compatibility:
    openshift:
      # Whether to let OpenShift assign user and group IDs: auto, force or disabled.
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
  # Image digest (sha256:...) to use instead of the tag.
  digest: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# Number of pods. Changing it also changes the voters. 0 stops the ensemble but keeps its
# membership.
replicaCount: 3
# How many pods form the ensemble at the install, at least a majority; the others then join. Until
# the first upgrade, these pods start an empty ensemble if all of them lose their volumes.
# A rollback to the first revision brings this risk back. Default: all pods. It has no effect if the
# chart is rendered without cluster access, as by Argo CD.
initialMembers: null
# Hooks that add and remove voters. Their timeout should be shorter than Helm's. If the chart is
# rendered without cluster access, the pods change the voters, and a pod that the quorum needs
# delays its shutdown by up to the timeout.
scaling:
  enabled: true
  # Run the hooks even if an upgrade keeps the size, to repair voters that do not match the pods.
  always: false
  timeout: 4m
# Ordinal of the first pod (Kubernetes 1.27 and later). A pod's server ID is its ordinal plus one.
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
# Threads for client sockets and TLS (zabra.ioThreads). Each needs a CPU core and 20 MiB of memory.
ioThreads: 0
# Data size in MB above which a server logs a warning. Regardless of this value, writes that add
# data are refused before resources.limits.memory is reached.
heapSize: null
# System properties, as -Dname=value. They override the chart's defaults.
jvmFlags: ''
# The recommended four-letter words. They reveal no session IDs or znode data.
fourlwCommandsWhitelist: ruok,srvr,stat,mntr,conf,isro,hash,topc
# One of error, warn, info or debug. The pods apply a change of logLevel, fourlwCommandsWhitelist
# or maxClientCnxns without a restart.
logLevel: info
autopurge:
  snapRetainCount: 5
  purgeInterval: 1
# Additional lines for zoo.cfg. Those with a password are stored in a Secret.
extraConfig: ''

# Passwords that you do not set are generated once and stored in Secrets.
auth:
  # Secret whose key "password" holds the password of the user "super", who may change the members.
  existingSecret: ''
  # SASL DIGEST-MD5 for clients.
  client:
    # Off if unset. To turn it off in a running release, set it to false explicitly.
    # enabled: true
    # If false, unauthenticated clients are also admitted, and only ACLs protect the data.
    required: true
    # Credentials for the chart's jobs and for commands in the pods. Default: the first server user.
    clientUser: ''
    clientPassword: ''
    # Comma-separated users and passwords that servers accept. Default user: clientUser if it is
    # set, otherwise "zookeeper".
    serverUsers: ''
    serverPasswords: ''
    # Secret with the keys "client-password" and "server-password".
    existingSecret: ''
  # SASL DIGEST-MD5 between members, which keeps everyone else off the follower and election ports.
  quorum:
    # On if unset, and then a rolling update can add or remove it. With true, a pod never works with
    # a member that lacks the login. With false, whoever reaches these ports can read all data.
    # enabled: true
    learnerUser: ''
    learnerPassword: ''
    serverUsers: ''
    serverPasswords: ''
    # Secret with the keys "quorum-learner-password" and "quorum-server-password".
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
# The CPU request also sets the pod's share of a busy node. There is no CPU limit, because
# throttling pauses the server and can expire sessions.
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
# Overrides the default rule that spreads pods across nodes.
affinity: {}
# Overrides the default rule that spreads pods across zones.
topologySpreadConstraints: []
priorityClassName: ''
# A SERVER_JVMFLAGS variable, here or in the next two values, is appended to jvmFlags.
extraEnvVars: []
# Names of a ConfigMap and a Secret with additional environment variables.
extraEnvVarsCM: ''
extraEnvVarsSecret: ''
# The next four values may contain templates.
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
# Further objects of the release, as maps or as strings. They may contain templates.
extraDeploy: []

serviceAccount:
  create: true
  name: ''
  annotations: {}
automountServiceAccountToken: false

# Settings for the pods that run hooks, backups, restores and tests.
jobs:
  # Backups and restores hold all data in memory, so they use the servers' resources instead.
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
# Creates one Service per pod, for clients outside the cluster.
externalAccess:
  enabled: false
  type: LoadBalancer
  # One node port per pod.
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
  # An existing claim can be used only with a single server.
  existingClaim: ''
  # Directory layout: zabra or bitnami. With bitnami, the log is stored next to the snapshots, as on
  # Bitnami's volumes. It cannot be changed later.
  layout: zabra
  dataLogDir:
    size: 10Gi
    selector: {}
    existingClaim: ''
# If set, the transaction log gets its own volume, mounted at this path. It cannot be changed later.
dataLogDir: ''
# What happens to the volumes when the StatefulSet is deleted or scaled down.
persistentVolumeClaimRetentionPolicy:
  whenDeleted: Retain
  # Delete is refused if the chart is rendered without cluster access, as by Argo CD.
  whenScaled: Retain

backup:
  # Off if unset. To turn it off in a running release, set it to false explicitly.
  # enabled: true
  schedule: 17 2 * * *
  keep: 14
  timeout: 30m
  # Size of the backup claim, which is kept when the release is uninstalled.
  size: 20Gi
  storageClass: ''
  existingClaim: ''
restore:
  # Backup to restore: "latest" or a backup's name. Requires replicaCount 0 and no existing data
  # claims.
  backup: ''

# The web console; see docs/guides/console.md.
console:
  enabled: false
  allowEdits: false
  # The address of your Ingress, such as https://zk.example.com. If it is set, the chart creates the
  # Service FULLNAME-console. Otherwise the console is reachable only by "kubectl port-forward".
  url: ''
  # A Secret with the key "token". Without one, the pod's log shows a random token.
  existingSecret: ''
  # Default: the resources of the servers.
  resources: {}
  # For --admin, and for --history with a volume that has a scheduled backup.
  extraArgs: []
  extraVolumes: []
  extraVolumeMounts: []

pdb:
  create: true
  # If set, it is used instead of maxUnavailable.
  minAvailable: ''
  maxUnavailable: 1

# TLS for clients only, or also between servers. The Secret must contain tls-combined.pem and
# ca.crt.
tls:
  client:
    # Off if unset. To turn it off in a running release, set it to false explicitly.
    # enabled: true
    # Whether clients need a certificate: none, want or need.
    auth: need
  # The same applies to "enabled: true" here.
  quorum: {}
  existingSecret: ''
  certManager:
    create: false
    issuerKind: Issuer
    issuerName: ''
    # Additional DNS names for the certificate, such as those used for externalAccess.
    dnsNames: []

networkPolicy:
  # Off if unset. To turn it off in a running release, set it to false explicitly.
  # enabled: true
  # If false, only clients in this namespace with the label FULLNAME-client: "true" can connect.
  # True if unset. To open a running release again, set it to true explicitly.
  # allowExternal: false
  allowExternalEgress: false
  extraIngress: []
  extraEgress: []

metrics:
  serviceMonitor:
    enabled: false
    interval: 15s
    additionalLabels: {}
  # Installs the alerts from files/rules.yml and any rules that you add here.
  prometheusRule:
    enabled: false
    additionalLabels: {}
    rules: []
