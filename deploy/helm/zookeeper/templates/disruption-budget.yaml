{{- if .Values.pdb.create }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "zookeeper.metadata" (dict "root" .) | nindent 2 }}
spec:
  {{- with .Values.pdb.minAvailable }}
  minAvailable: {{ . }}
  {{- else }}
  maxUnavailable: {{ .Values.pdb.maxUnavailable | toString | default 1 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "zookeeper.selector" . | nindent 6 }}
{{- end }}
