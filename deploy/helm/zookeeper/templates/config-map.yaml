{{- $members := max 1 .Values.replicaCount }}
{{- if and .Release.IsInstall .Values.initialMembers }}
{{- $members = min $members .Values.initialMembers }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "zookeeper.metadata" (dict "root" .) | nindent 2 }}
data:
  zoo.cfg: |
    {{- include "zookeeper.zooCfg" . | nindent 4 }}
  {{- /* Whom a pod with an empty volume waits for. Not an argument, which would restart all pods. */}}
  members: {{ $members | quote }}
