{{- /* Publishes the size in DNS, because Kubernetes does not update the ConfigMap in a terminating
pod (ADR 48). Nothing connects to this name. */ -}}
{{- if and (include "zookeeper.isOffline" .) (ne (toString (.Values.scaling).enabled) "false") }}
apiVersion: v1
kind: Service
metadata: {{- include "zookeeper.metadata" (dict "root" . "suffix" "-replicas" "component" "size") | nindent 2 }}
spec:
  type: ExternalName
  externalName: {{ int .Values.replicaCount }}.replicas.invalid
{{- end }}
