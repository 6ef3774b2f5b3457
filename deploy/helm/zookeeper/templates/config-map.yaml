{{- $members := int .Values.replicaCount }}
{{- /* Without cluster access, every rendering is an install, so initialMembers would never lapse. */}}
{{- if and .Release.IsInstall .Values.initialMembers (not (include "zookeeper.isOffline" .)) }}
{{- /* With less than a majority, these pods could form a second ensemble beside the others. */}}
{{- $members = max .Values.initialMembers (div $members 2 | add1) | min $members }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "zookeeper.metadata" (dict "root" .) | nindent 2 }}
data:
  live.cfg: |
    {{- include "zookeeper.liveCfg" . | nindent 4 }}
  zoo.cfg: |
    {{- include "zookeeper.zooCfg" . | nindent 4 }}
  {{- /* A pod of another revision uses its own copy of zoo.cfg, from ZABRA_REVISION_CONFIG. */}}
  checksum: {{ include "zookeeper.zooCfg" . | sha256sum | quote }}
  {{- /* How many pods one with an empty volume waits for; at 0 it does not start. It is not an
  argument, because a change would restart all pods. */}}
  members: {{ toString $members | quote }}
  {{- /* The scaling hook reads the size before a change from here. A stopped ensemble keeps its
  size, so that a rollback cannot start it with fewer pods. */}}
  replicas: {{ include "zookeeper.stoppedSize" . | default (toString (int .Values.replicaCount)) | quote }}
  {{- /* For "zabra k8s check". */}}
  fixed: {{ include "zookeeper.fixed" . | quote }}
  safeguards: {{ (include "zookeeper.safeguards" . | fromYaml).active | join "," | quote }}
  {{- with include "zookeeper.logins" . | fromYaml }}
  {{- /* For checkLeftData, in case the StatefulSet is deleted. */}}
  logins: {{ keys . | sortAlpha | join " " | quote }}
  {{- end }}
{{- if and (include "zookeeper.isOffline" .) (int .Values.replicaCount) }}
---
# kubectl does not wait for the check. These values keep a pod from starting on other volumes.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "zookeeper.metadata" (dict "root" . "suffix" "-fixed") | nindent 2 }}
immutable: true
data:
  fixed: {{ include "zookeeper.fixed" . | quote }}
{{- end }}
