{{- $labels := "{app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: my, app.kubernetes.io/component: zookeeper}" }}
{{- range $name := list "my-zookeeper" "my-zookeeper-headless" }}
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec:
  {{- if hasSuffix "headless" $name }}
  clusterIP: None
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{ $labels }}
  ports:
  - {name: tcp-client, port: 2181, targetPort: client}
  - {name: tcp-follower, port: 2888, targetPort: follower}
  - {name: tcp-election, port: 3888, targetPort: election}
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: my-zookeeper}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: my-zookeeper-scripts}
data:
  setup.sh: |
    ZOO_SERVER_ID=$((${HOSTNAME##*-} + 1)) exec /entrypoint.sh /run.sh
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: my-zookeeper}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  serviceName: my-zookeeper-headless
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      serviceAccountName: my-zookeeper
      securityContext: {fsGroup: 1001, fsGroupChangePolicy: Always}
      containers:
      - name: zookeeper
        image: {{ .Values.reference }}
        command: [bash, /scripts/setup.sh]
        securityContext:
          runAsUser: 1001
          runAsGroup: 1001
          runAsNonRoot: true
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
        resources:
          requests: {cpu: 250m, memory: 256Mi}
          limits: {memory: 384Mi}
        env:
        - {name: ZOO_DATA_LOG_DIR, value: ''}
        - {name: ZOO_HEAP_SIZE, value: '1024'}
        - {name: ZOO_LOG_LEVEL, value: ERROR}
        - {name: ALLOW_ANONYMOUS_LOGIN, value: 'yes'}
        - {name: ZOO_4LW_COMMANDS_WHITELIST, value: 'srvr, mntr, ruok, conf'}
        - name: ZOO_SERVERS
          value: {{ range until 3 }}my-zookeeper-{{ . }}.my-zookeeper-headless.{{ $.Release.Namespace }}.svc.cluster.local:2888:3888::{{ add1 . }} {{ end }}
        ports:
        - {name: client, containerPort: 2181}
        - {name: follower, containerPort: 2888}
        - {name: election, containerPort: 3888}
        - {name: http-admin, containerPort: 8080}
        {{- range $probe, $delay := dict "livenessProbe" 30 "readinessProbe" 5 }}
        {{ $probe }}:
          initialDelaySeconds: {{ $delay }}
          timeoutSeconds: 5
          failureThreshold: 6
          exec:
            command: [/bin/bash, -ec, ZOO_HC_TIMEOUT=2 /opt/bitnami/scripts/zookeeper/healthcheck.sh]
        {{- end }}
        volumeMounts:
        - {name: scripts, mountPath: /scripts}
        - {name: data, mountPath: /bitnami/zookeeper}
        - {name: empty-dir, mountPath: /tmp, subPath: tmp}
        - {name: empty-dir, mountPath: /opt/bitnami/zookeeper/conf, subPath: conf}
        - {name: empty-dir, mountPath: /opt/bitnami/zookeeper/logs, subPath: logs}
      volumes:
      - {name: scripts, configMap: {name: my-zookeeper-scripts}}
      - {name: empty-dir, emptyDir: {}}
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 8Gi}
