{{- /* Pods of Bitnami's chart mount it, and may be recreated until the rollout has replaced them. */ -}}
{{- $name := print (include "zookeeper.fullname" .) "-scripts" }}
{{- if and .Release.IsUpgrade (eq (include "zookeeper.layout" .) "bitnami") }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- if eq (get (.metadata.annotations | default dict) "meta.helm.sh/release-name") $.Release.Name }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "zookeeper.metadata" (dict "root" $ "name" $name) | nindent 2 }}
data: {{- toYaml .data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
