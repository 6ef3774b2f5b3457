{{- /* What runs in the cluster now. All of it is empty under "helm template". */ -}}

{{- define "zookeeper.liveSet" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "zookeeper.fullname" .) | toYaml -}}
{{- end -}}

{{- define "zookeeper.liveVariables" -}}
{{- $found := dict -}}
{{- range ((((include "zookeeper.liveServers" . | fromYaml).spec).template).spec).containers -}}
{{- if eq .name "zookeeper" -}}
{{- range .env }}{{ $_ := set $found .name (.value | default "") }}{{ end -}}
{{- if hasKey $found "ZOO_SERVERS" -}}
{{- /* Entries of env override those of envFrom, where the last source wins. */ -}}
{{- range $source := reverse (.envFrom | default list) -}}
{{- range $key, $value := include "zookeeper.liveData" (list $ .configMapRef .secretRef) | fromYaml -}}
{{- $name := print ($source.prefix | default "") $key -}}
{{- if not (hasKey $found $name) }}{{ $_ := set $found $name $value }}{{ end -}}
{{- end -}}
{{- end -}}
{{- range $variable := .env -}}
{{- with .valueFrom -}}
{{- $data := include "zookeeper.liveData" (list $ .configMapKeyRef .secretKeyRef) | fromYaml -}}
{{- with or .configMapKeyRef .secretKeyRef }}{{ $_ := set $found $variable.name (get $data .key) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $found -}}
{{- end -}}

{{- /* Takes a list of root, a reference to a ConfigMap and one to a Secret. Either may be null. */ -}}
{{- define "zookeeper.liveData" -}}
{{- $namespace := (first .).Release.Namespace -}}
{{- $data := dict -}}
{{- with index . 1 }}{{ $data = (lookup "v1" "ConfigMap" $namespace .name).data | default dict }}{{ end -}}
{{- with index . 2 -}}
{{- range $key, $value := (lookup "v1" "Secret" $namespace .name).data }}{{ $_ := set $data $key (b64dec $value) }}{{ end -}}
{{- end -}}
{{- toYaml $data -}}
{{- end -}}

{{- /* Takes root and path. The innermost mount of the running servers that contains the path. */ -}}
{{- define "zookeeper.liveMountOf" -}}
{{- $found := dict -}}
{{- range ((((include "zookeeper.liveServers" .root | fromYaml).spec).template).spec).containers -}}
{{- range ternary .volumeMounts list (eq .name "zookeeper") -}}
{{- $isInner := ge (len .mountPath) (len (get $found "mountPath")) -}}
{{- if and $isInner (hasPrefix (print (clean .mountPath) "/") (print $.path "/")) }}{{ $found = . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- toYaml $found -}}
{{- end -}}

{{- /* If these values stop a release, the number of pods that it had when it last ran. */ -}}
{{- define "zookeeper.stoppedSize" -}}
{{- $live := include "zookeeper.liveServers" . | fromYaml -}}
{{- if and $live (not (int .Values.replicaCount)) -}}
{{- $former := $live.metadata.annotations | default dict -}}
{{- coalesce (int (get $former "zabra/stopped-replicas")) (int (get $former "zabra/replicas")) (int $live.spec.replicas) | int -}}
{{- end -}}
{{- end -}}
