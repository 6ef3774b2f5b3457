{{- /* The console gets none of the release's passwords. Visitors bring their own. */ -}}
{{- if and (.Values.console).enabled (int .Values.replicaCount) }}
{{- $console := .Values.console }}
{{- $selector := merge (dict "app.kubernetes.io/component" "console") (include "zookeeper.release" . | fromYaml) }}
{{- $secrets := dict }}
{{- if .Values.tls.client.enabled }}{{ $_ := set $secrets "tls" (include "zookeeper.tlsSecret" .) }}{{ end }}
{{- with $console.existingSecret }}{{ $_ := set $secrets "console" . }}{{ end }}
{{- $name := printf "%s-console" (include "zookeeper.fullname" .) }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "zookeeper.metadata" (dict "root" . "name" $name "component" "console") | nindent 2 }}
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- include "zookeeper.labels" (dict "root" . "component" "console") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- include "zookeeper.podSpec" . | nindent 6 }}
      containers:
      - name: console
        {{- include "zookeeper.container" . | nindent 8 }}
        command: [zabra, console]
        args:
        {{- if $console.allowEdits }}
        - --allow-edits
        {{- end }}
        {{- with $console.url }}
        - --listen=0.0.0.0:2180
        - --behind-proxy
        - {{ print "--url=" . | quote }}
        {{- end }}
        {{- if $console.existingSecret }}
        - --token-file=/etc/zookeeper/console/token
        {{- end }}
        {{- range $console.extraArgs }}
        - {{ quote . }}
        {{- end }}
        - {{ include "zookeeper.connectString" . | quote }}
        {{- if .Values.tls.client.enabled }}
        env:
        - name: CLIENT_JVMFLAGS
          value: {{ include "zookeeper.tlsFlags" . | quote }}
        {{- end }}
        {{- if $console.url }}
        ports:
        - name: http
          containerPort: 2180
        readinessProbe:
          tcpSocket:
            port: http
        {{- end }}
        resources: {{- $console.resources | default .Values.resources | toYaml | nindent 10 }}
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - name: tmp
          mountPath: /tmp
        {{- range $volume, $secret := $secrets }}
        - name: {{ $volume }}
          mountPath: /etc/zookeeper/{{ $volume }}
          readOnly: true
        {{- end }}
        {{- with $console.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
      - name: tmp
        emptyDir: {}
      {{- range $volume, $secret := $secrets }}
      - name: {{ $volume }}
        secret:
          secretName: {{ quote $secret }}
      {{- end }}
      {{- with $console.extraVolumes }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
{{- if $console.url }}
---
apiVersion: v1
kind: Service
metadata: {{- include "zookeeper.metadata" (dict "root" . "name" $name "component" "console") | nindent 2 }}
spec:
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
  - name: http
    port: 2180
    targetPort: http
{{- end }}
{{- end }}
