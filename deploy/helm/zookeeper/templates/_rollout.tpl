{{- /* Refuses upgrades that would fail halfway, or whose rollout would cost the quorum. */ -}}

{{- /* Changes whenever an upgrade may restart the servers. */ -}}
{{- define "zookeeper.podChecksum" -}}
{{- $values := omit .Values "replicaCount" "initialMembers" "scaling" "jobs" "backup" "restore" "console" "pdb" "service" "externalAccess" "networkPolicy" "metrics" "extraDeploy" "logLevel" "fourlwCommandsWhitelist" "maxClientCnxns" -}}
{{- list .Chart.Version .Chart.AppVersion $values | toJson | sha256sum -}}
{{- end -}}

{{- /* With the Parallel policy, Kubernetes replaces the last pod even if others are down. */ -}}
{{- define "zookeeper.checkRollout" -}}
{{- with include "zookeeper.liveSet" . | fromYaml -}}
{{- /* An upgrade that also scales down removes the other voters before the rollout. */ -}}
{{- $size := min .spec.replicas $.Values.replicaCount | int -}}
{{- $strategy := $.Values.updateStrategy | default dict -}}
{{- $isRolling := and (int $.Values.replicaCount) (eq .spec.podManagementPolicy "Parallel") (ne (toString $strategy.type) "OnDelete") (lt (int ($strategy.rollingUpdate).partition) $size) -}}
{{- $isChanged := ne (get (.metadata.annotations | default dict) "zabra/pod-checksum") (include "zookeeper.podChecksum" $) -}}
{{- if and $isRolling $isChanged -}}
{{- $live := . -}}
{{- $ready := list -}}
{{- $last := "" -}}
{{- range until $size -}}
{{- $last = printf "%s-%d" $live.metadata.name (add (int ($live.spec.ordinals).start) .) -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $last -}}
{{- /* A terminating pod counts as ready in Kubernetes until its probe has failed. */ -}}
{{- range ($pod.status).conditions -}}
{{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $ready = append $ready $last }}{{ end -}}
{{- end -}}
{{- end -}}
{{- if and (has $last $ready) (lt (len $ready) $size) (eq (len $ready) (div $size 2 | add1 | int)) -}}
{{- fail (printf "Only %d of %d pods are ready, and restarting %s would cost the quorum. Wait for the other pods, or repair them. If this upgrade is the repair, add --set updateStrategy.type=OnDelete; see docs/guides/helm.md" (len $ready) $size $last) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Takes root and volumes. Kubernetes would refuse these changes only after the hooks have run. */ -}}
{{- define "zookeeper.checkClaimTemplates" -}}
{{- $live := include "zookeeper.liveSet" .root | fromYaml -}}
{{- if $live -}}
{{- $sizes := dict -}}
{{- range .volumes }}{{ $_ := set $sizes .name (.values.size | default $.root.Values.persistence.size | toString) }}{{ end -}}
{{- $names := list -}}
{{- range $live.spec.volumeClaimTemplates -}}
{{- $names = append $names .metadata.name -}}
{{- $old := toString .spec.resources.requests.storage -}}
{{- $new := get $sizes .metadata.name -}}
{{- /* Sizes in different units may be equal. */ -}}
{{- if and (ne $old $new) (eq (trimAll "0123456789" $old) (trimAll "0123456789" $new)) -}}
{{- fail (printf "The size of the volume %s cannot change in a StatefulSet. Keep it at %s in persistence, and resize the claims with kubectl" .metadata.name $old) -}}
{{- end -}}
{{- end -}}
{{- if ne (sortAlpha $names | join " ") (keys $sizes | sortAlpha | join " ") -}}
{{- fail (printf "The volume claims of a StatefulSet cannot change from %v to %v. Keep dataLogDir and persistence as they were" $names (keys $sizes | sortAlpha)) -}}
{{- end -}}
{{- if lt (int .root.Values.replicaCount) (int $live.spec.replicas) }}{{ include "zookeeper.checkShrink" . }}{{ end -}}
{{- end -}}
{{- end -}}

{{- /* Takes root and volumes. A rejected scale-down would leave pods without votes. */ -}}
{{- define "zookeeper.checkShrink" -}}
{{- $live := (include "zookeeper.liveSet" .root | fromYaml).spec -}}
{{- $values := .root.Values -}}
{{- $fields := list (list "podManagementPolicy" $live.podManagementPolicy ($values.podManagementPolicy | default "OrderedReady")) -}}
{{- range $index, $old := $live.volumeClaimTemplates -}}
{{- $new := include "zookeeper.claimSpec" (dict "root" $.root "size" 0 "selector" (index $.volumes $index).values.selector) | fromYaml -}}
{{- range list "storageClassName" "accessModes" "selector" -}}
{{- $fields = append $fields (list (print "volume claims' " .) (get $old.spec .) (get $new .)) -}}
{{- end -}}
{{- range list "labels" "annotations" -}}
{{- $fields = append $fields (list (print "volume claims' " .) (get $old.metadata .) (get $values.persistence .)) -}}
{{- end -}}
{{- end -}}
{{- range $fields -}}
{{- $old := index . 1 | default "" | toJson -}}
{{- if ne $old (last . | default "" | toJson) -}}
{{- fail (printf "The %s cannot change in a StatefulSet. Keep the value %s" (first .) $old) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* The servers keep the ports of their stored member list. Client port 0 means TLS only. */ -}}
{{- define "zookeeper.checkPorts" -}}
{{- $live := (include "zookeeper.liveServers" . | fromYaml).spec | default dict -}}
{{- $claim := printf "data-%s-%s" (include "zookeeper.fullname" .) (include "zookeeper.firstOrdinal" .) -}}
{{- if and .Values.persistence.enabled (or (int $live.replicas) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim)) -}}
{{- range $flag, $key := dict "client" "client" "quorum" "follower" "election" "election" -}}
{{- $old := regexFind (printf "--%s-port=[0-9]+" $flag) (toJson $live.template) | regexFind "[0-9]+" | int -}}
{{- if and $old (ne $old (int (get $.Values.containerPorts $key))) -}}
{{- fail (printf "containerPorts.%s cannot change, because it is stored in the member list. Set it to %d" $key $old) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* The pods whose server is not running, if the ensemble has no ready majority. A rollout does
not reach them, because it waits for the last pod, which needs a quorum to become ready. */ -}}
{{- define "zookeeper.stuckPods" -}}
{{- $live := include "zookeeper.liveSet" . | fromYaml -}}
{{- $names := list -}}
{{- if and $live (le (int $live.status.readyReplicas) (div (int $live.spec.replicas) 2)) -}}
{{- range min $live.spec.replicas .Values.replicaCount | int | until -}}
{{- $name := printf "%s-%d" $live.metadata.name (add (int ($live.spec.ordinals).start) .) -}}
{{- with lookup "v1" "Pod" $.Release.Namespace $name -}}
{{- $isStarted := false -}}
{{- range .status.containerStatuses }}{{ $isStarted = or $isStarted (and (eq .name "zookeeper") .started) }}{{ end -}}
{{- if not $isStarted }}{{ $names = append $names $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- join " " $names -}}
{{- end -}}
