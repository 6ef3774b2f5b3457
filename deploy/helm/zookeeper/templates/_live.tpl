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

{{- /* Takes root and path. The innermost mount of the running servers that contains the path. */ -}}
{{- define "zookeeper.liveMountOf" -}}
{{- $found := dict -}}
{{- range ((((include "zookeeper.liveSet" .root | fromYaml).spec).template).spec).containers -}}
{{- range ternary .volumeMounts list (eq .name "zookeeper") -}}
{{- $isInner := ge (len .mountPath) (len (get $found "mountPath")) -}}
{{- if and $isInner (hasPrefix (print (clean .mountPath) "/") (print $.path "/")) }}{{ $found = . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toYaml $found -}}
{{- end -}}

{{- /* If these values stop a release, the number of pods that it had when it last ran. */ -}}
{{- define "zookeeper.stoppedSize" -}}
{{- $live := include "zookeeper.liveSet" . | fromYaml -}}
{{- if and $live (not (int .Values.replicaCount)) -}}
{{- $former := $live.metadata.annotations | default dict -}}
{{- coalesce (int (get $former "zabra/stopped-replicas")) (int (get $former "zabra/replicas")) (int $live.spec.replicas) | int -}}
{{- end -}}
{{- end -}}
