{{- /* As in Bitnami's chart. If a takeover ignored these objects, Helm would delete them. */ -}}
{{- range .Values.extraDeploy }}
---
{{ tpl (kindIs "string" . | ternary . (toYaml .)) $ }}
{{- end }}
