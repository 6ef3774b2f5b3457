{{- /* Restores into the claim of the first pod. The others start empty, and get its data. */ -}}
{{- with (.Values.restore).backup }}
{{- $persistence := $.Values.persistence }}
{{- if or (int $.Values.replicaCount) (not $persistence.enabled) }}
{{- fail "restore.backup needs replicaCount=0 and persistence. After the restore, empty it and set replicaCount" }}
{{- end }}
{{- $directories := include "zookeeper.directories" $ | fromYaml }}
{{- range $key, $path := $directories }}
{{- $mount := ternary (clean ($.Values.dataLogDir | default "/var/lib/zookeeper")) "/var/lib/zookeeper" (eq $key "dataLogDir") }}
{{- if not (or (hasPrefix "/var/lib/zookeeper/" (print $path "/")) (hasPrefix (print $mount "/") (print $path "/"))) }}
{{- fail (printf "The restore job does not mount extra volumes, and %s is %s. Restore by hand; see docs/guides/kubernetes.md" $key $path) }}
{{- end }}
{{- end }}
{{- $set := include "zookeeper.fullname" $ }}
{{- $first := include "zookeeper.firstOrdinal" $ }}
{{- $claim := tpl ($persistence.existingClaim | default "") $ | default (printf "data-%s-%s" $set $first) }}
{{- range (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace "").items }}
{{- if and (regexMatch (printf "^data(-log)?-%s-[0-9]+$" $set) .metadata.name) (ne .metadata.name $claim) }}
{{- fail (printf "Cannot restore while the claim %s exists: it may have newer data. Recover from it, or delete it. A claim left by an earlier scale-down has old data; see docs/guides/helm.md" .metadata.name) }}
{{- end }}
{{- end }}
{{- $claimNotes := merge (include "zookeeper.keep" $ | fromYaml) ($persistence.annotations | default dict) }}
{{- $claimObject := dict "apiVersion" "v1" "kind" "PersistentVolumeClaim"
  "metadata" (include "zookeeper.metadata" (dict "root" $ "name" $claim "labels" $persistence.labels "annotations" $claimNotes) | fromYaml)
  "spec" (include "zookeeper.claimSpec" (dict "root" $ "size" $persistence.size "selector" $persistence.selector) | fromYaml) }}
{{- $notes := dict "helm.sh/hook" "post-install,post-upgrade" "helm.sh/hook-output-log-policy" "hook-succeeded,hook-failed" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $claims := dict "backup" (dict "path" "/backup" "name" (include "zookeeper.backupClaim" $)) "zookeeper" (dict "path" "/var/lib/zookeeper" "name" $claim) }}
{{- with and $.Values.dataLogDir ($persistence.dataLogDir).existingClaim }}
{{- $_ := set $claims "data-log" (dict "path" $.Values.dataLogDir "name" (tpl . $)) }}
{{- end }}
{{- $job := dict "root" $ "component" "restore" "resources" $.Values.resources "claims" $claims
  "command" (list "bash" "-c" ($.Files.Get "files/restore.sh") "restore")
  "args" (list . (add1 $first | toString) $directories.dataDir $directories.dataLogDir) }}
{{- if include "zookeeper.isOffline" $ }}
{{- /* A tool prunes what leaves the manifests, so a job creates the claim. */}}
{{- $name := print $set "-restore" }}
{{- $metadata := include "zookeeper.metadata" (dict "root" $ "name" $name "component" "restore") }}
{{- $rule := dict "apiGroups" (list "") "resources" (list "persistentvolumeclaims") "verbs" (list "list" "create") }}
{{ include "zookeeper.jobAccount" (dict "root" $ "name" $name "metadata" $metadata "rule" $rule) }}
{{- $access := dict "serviceAccount" $name "token" true "env" (dict "NODE_EXTRA_CA_CERTS" "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt") }}
{{- $check := list "node" "--input-type=module" "--eval" ($.Files.Get "files/restore-claim.mjs") (printf "/api/v1/namespaces/%s/persistentvolumeclaims" $.Release.Namespace) $set $claim }}
{{- if not $persistence.existingClaim }}
{{- $pod := include "zookeeper.jobPod" (merge (dict "root" $ "component" "claim" "command" $check "args" (list (toJson $claimObject))) $access) }}
---
{{ include "zookeeper.appliedJob" (dict "root" $ "name" "claim" "pod" $pod) }}
{{- end }}
{{- /* kubectl starts both jobs at once, so the restore repeats the check. */}}
{{- $both := printf `"${@:1:%d}" && exec "${@:%d}"` (len $check) (len $check | add1) }}
{{- $_ := set $job "command" (concat (list "bash" "-c" $both "restore") $check $job.command) }}
---
{{ include "zookeeper.appliedJob" (dict "root" $ "name" "restore" "pod" (include "zookeeper.jobPod" (merge $job $access)) "annotations" $notes) }}
{{- else }}
{{- if not (or $persistence.existingClaim (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim)) }}
{{ toYaml $claimObject }}
---
{{- /* Flux and --wait start the hook only when the claim is bound, which may need a pod. That pod
also mounts the backups, so that both volumes are in one zone. */}}
{{- $pod := include "zookeeper.jobPod" (dict "root" $ "component" "claim" "claims" $claims "command" (list "test") "args" (list "-d" "/var/lib/zookeeper")) }}
{{ include "zookeeper.appliedJob" (dict "root" $ "name" "claim" "pod" $pod) }}
---
{{- end }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "zookeeper.metadata" (dict "root" $ "suffix" "-restore" "component" "restore" "annotations" $notes) | nindent 2 }}
spec:
  backoffLimit: 0
  template: {{- include "zookeeper.jobPod" $job | nindent 4 }}
{{- end }}
{{- end }}
