{{- if (.Values.serviceAccount).create }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "zookeeper.metadata" (dict "root" . "name" (include "zookeeper.serviceAccount" .) "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
