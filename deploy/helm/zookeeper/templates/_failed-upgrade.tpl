{{- /* An upgrade or rollback can time out and still take effect. Helm's --reuse-values then takes the
values of the revision before it, which would silently undo a change of logins or TLS, or stop the
servers. */ -}}

{{- /* Takes a list of root and a revision. When it began, or empty unless Helm recorded it as failed. */ -}}
{{- define "zookeeper.failedAt" -}}
{{- $release := (first .).Release -}}
{{- $record := lookup "v1" "Secret" $release.Namespace (printf "sh.helm.release.v1.%s.v%v" $release.Name (last .)) -}}
{{- if eq (toString (($record.metadata).labels).status) "failed" }}{{ $record.metadata.creationTimestamp }}{{ end -}}
{{- end -}}

{{- /* Annotations of the form "CHECKSUM/REVISION": some values, and the revision that set them. */ -}}
{{- define "zookeeper.stamps" -}}
{{- $notes := ((include "zookeeper.liveSet" . | fromYaml).metadata).annotations | default dict -}}
{{- range $key, $values := dict
  "zabra/access" (list .Values.auth .Values.tls (empty (int .Values.replicaCount)))
  "zabra/values" (list (include "zookeeper.podChecksum" .) (int .Values.replicaCount)) }}
{{- $sum := toJson $values | sha256sum | trunc 8 }}
{{- $former := get $notes $key }}
{{- $isKept := and (eq (dir $former) $sum) (not (include "zookeeper.failedAt" (list $ (base $former)))) }}
{{ $key }}: {{ ternary $former (printf "%s/%d" $sum $.Release.Revision) $isKept | quote }}
{{- end -}}
{{- end -}}

{{- /* The failed revision, if any, that may have changed who can connect since the last success.
A rollback restores old annotations, so only the time of the StatefulSet's last change reveals it. */ -}}
{{- define "zookeeper.unrecordedRevision" -}}
{{- $live := (include "zookeeper.liveSet" . | fromYaml).metadata -}}
{{- $changedAt := "" -}}
{{- range $live.managedFields -}}
{{- if and (contains "zabra/access" (toJson .fieldsV1)) (gt (.time | default "") $changedAt) }}{{ $changedAt = .time }}{{ end -}}
{{- end -}}
{{- $found := "" -}}
{{- $at := "now" -}}
{{- $isUpgraded := false -}}
{{- range untilStep (sub .Release.Revision 1 | int) 0 -1 -}}
{{- if $at }}{{ $at = include "zookeeper.failedAt" (list $ .) }}{{ end -}}
{{- if and $at (not $found) -}}
{{- $isUpgraded = or $isUpgraded (eq (base (get $live.annotations "zabra/values")) (toString .)) -}}
{{- $isRolledBack := and (not $isUpgraded) (ge $changedAt $at) -}}
{{- if or $isRolledBack (eq (base (get $live.annotations "zabra/access")) (toString .)) }}{{ $found = . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $found -}}
{{- end -}}

{{- define "zookeeper.checkAccess" -}}
{{- $live := include "zookeeper.liveSet" . | fromYaml -}}
{{- $former := get (($live.metadata).annotations | default dict) "zabra/access" -}}
{{- if and $former (ne (dir $former) (dir (get (include "zookeeper.stamps" . | fromYaml) "zabra/access"))) -}}
{{- /* An upgrade must remain able to correct a rollout that has stalled. */ -}}
{{- $doneCount := min (int $live.status.readyReplicas) (int $live.status.updatedReplicas) -}}
{{- $revision := include "zookeeper.unrecordedRevision" . -}}
{{- if and $revision (gt $doneCount (div (int $live.spec.replicas) 2)) -}}
{{- fail (printf "Helm recorded revision %s as failed, but its pods are running, and this upgrade has different values for auth, tls or replicaCount. --reuse-values ignores failed revisions. First repeat that upgrade or rollback, or undo it with helm rollback" $revision) -}}
{{- end -}}
{{- end -}}
{{- end -}}
