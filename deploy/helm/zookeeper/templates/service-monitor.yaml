{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "zookeeper.metadata" (dict "root" . "labels" .Values.metrics.serviceMonitor.additionalLabels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "zookeeper.selector" . | nindent 6 }}
  endpoints:
  - port: metrics
    path: /metrics
    interval: {{ .Values.metrics.serviceMonitor.interval }}
{{- end }}
