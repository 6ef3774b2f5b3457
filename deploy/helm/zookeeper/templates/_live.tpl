{{- /* What runs in the cluster now. All of it is empty under "helm template". */ -}}

{{- define "zookeeper.liveSet" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zookeeper.fullname" .) | toYaml -}}
{{- end -}}

{{- define "zookeeper.liveVariables" -}}
{{- $found := dict -}}
{{- range ((((include "zookeeper.liveSet" . | fromYaml).spec).template).spec).containers -}}
{{- if eq .name "zookeeper" -}}
{{- range .env }}{{ $_ := set $found .name (.value | default "") }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toYaml $found -}}
{{- end -}}
