{{- /* A line overrides a flag, so a key at its default is left out if a flag sets it. Takes a list:
the root, the key, its default, and optionally its value. */ -}}
{{- define "zookeeper.defaultLine" -}}
{{- $values := (first .).Values -}}
{{- $key := index . 1 -}}
{{- $flags := $values.jvmFlags | default "" -}}
{{- range $values.extraEnvVars -}}
{{- if has .name (list "SERVER_JVMFLAGS" "JVMFLAGS") }}{{ $flags = print $flags " " .value }}{{ end -}}
{{- end -}}
{{- $flag := print "-D" (ternary "" "zookeeper." (hasPrefix "zabra." $key)) $key "=" -}}
{{- if or (ne (toString (last .)) (index . 2)) (not (contains $flag $flags)) }}
{{ $key }}={{ last . }}
{{- end -}}
{{- end -}}

{{- /* Matches a line with a password, and the lines that continue it. */ -}}
{{- define "zookeeper.secretLine" -}}
(?mi)^[ \t]*[^#!\s=:]*(password|secret|superDigest)[ \t=:](.*\\\n)*.*
{{- end -}}

{{- /* The lines of extraConfig that go into a Secret instead of the ConfigMap and the pod's spec. */ -}}
{{- define "zookeeper.secretLines" -}}
{{- regexFindAll (include "zookeeper.secretLine" .) (.Values.extraConfig | default "") -1 | join "\n" -}}
{{- end -}}

{{- /* The pods reload these lines, so they are part of no checksum. zoo.cfg overrides them. */ -}}
{{- define "zookeeper.liveCfg" -}}
maxClientCnxns={{ int64 .Values.maxClientCnxns }}
{{- include "zookeeper.defaultLine" (list . "4lw.commands.whitelist" "ruok,srvr,stat,mntr,conf,isro,hash,topc" .Values.fourlwCommandsWhitelist) }}
{{- include "zookeeper.defaultLine" (list . "zabra.logLevel" "info" (lower .Values.logLevel)) }}
{{- end -}}

{{- define "zookeeper.zooCfg" -}}
dataDir=/var/lib/zookeeper/data
{{- if .Values.dataLogDir }}
dataLogDir={{ .Values.dataLogDir }}
{{- else if ne (include "zookeeper.layout" .) "bitnami" }}
dataLogDir=/var/lib/zookeeper/log
{{- end }}
tickTime={{ int64 .Values.tickTime }}
initLimit={{ int64 .Values.initLimit }}
syncLimit={{ int64 .Values.syncLimit }}
minSessionTimeout={{ int64 .Values.minSessionTimeout }}
maxSessionTimeout={{ int64 .Values.maxSessionTimeout }}
autopurge.snapRetainCount={{ int64 .Values.autopurge.snapRetainCount }}
autopurge.purgeInterval={{ int64 .Values.autopurge.purgeInterval }}
standaloneEnabled=false
reconfigEnabled=true
quorumListenOnAllIPs=true
{{- include "zookeeper.defaultLine" (list . "zabra.emptyNeedsAllVoters" "true") }}
zabra.healthPort={{ .Values.containerPorts.metrics }}
{{- range $key := list "snapCount" "preAllocSize" }}
{{- with get $.Values $key }}
{{ $key }}={{ int64 . }}
{{- end }}
{{- end }}
{{- with int64 .Values.ioThreads }}
zabra.ioThreads={{ . }}
{{- end }}
{{- if or (.Values.auth.quorum).enabled (include "zookeeper.hasDefaultLogin" .) }}
quorum.auth.enableSasl=true
quorum.auth.learnerRequireSasl=true
quorum.auth.serverRequireSasl=true
{{- end }}
{{- if .Values.tls.client.enabled }}
secureClientPort={{ .Values.containerPorts.tls }}
{{- include "zookeeper.defaultLine" (list . "client.certReload" "true") }}
ssl.keyStore.location=/etc/zookeeper/tls/tls-combined.pem
ssl.keyStore.type=PEM
ssl.trustStore.location=/etc/zookeeper/tls/ca.crt
ssl.trustStore.type=PEM
{{- include "zookeeper.defaultLine" (list . "ssl.clientHostnameVerification" "false") }}
{{- include "zookeeper.defaultLine" (list . "ssl.clientAuth" "need" (.Values.tls.client.auth | default "need")) }}
{{- end }}
{{- if .Values.tls.quorum.enabled }}
sslQuorum=true
sslQuorumReloadCertFiles=true
ssl.quorum.keyStore.location=/etc/zookeeper/tls/tls-combined.pem
ssl.quorum.keyStore.type=PEM
ssl.quorum.trustStore.location=/etc/zookeeper/tls/ca.crt
ssl.quorum.trustStore.type=PEM
{{- include "zookeeper.defaultLine" (list . "ssl.quorum.hostnameVerification" "true") }}
{{- include "zookeeper.defaultLine" (list . "ssl.quorum.clientHostnameVerification" "false") }}
{{- end }}
{{- with regexReplaceAll (include "zookeeper.secretLine" .) (.Values.extraConfig | default "") "" }}
{{ . }}
{{- end }}
{{- end -}}

{{- /* The effective dataDir and dataLogDir, as a map. extraConfig may override them. */ -}}
{{- define "zookeeper.directories" -}}
{{- $found := dict -}}
{{- range regexFindAll `(?m)^\s*data(Log)?Dir[\s=:]+\S+` (include "zookeeper.zooCfg" .) -1 -}}
{{- $_ := set $found (regexFind `\w+` .) (regexReplaceAll `^\s*\w+[\s=:]+` . "" | clean) -}}
{{- end -}}
{{- merge $found (dict "dataLogDir" $found.dataDir) | toYaml -}}
{{- end -}}
