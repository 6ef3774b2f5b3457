{{- if (.Values.metrics.prometheusRule).enabled }}
{{- $values := .Values.metrics.prometheusRule }}
{{- $labels := printf "job=\"%s-headless\",namespace=\"%s\"" (include "zookeeper.fullname" .) .Release.Namespace }}
{{- $groups := (.Files.Get "files/rules.yml" | replace "job=\"zookeeper\"" $labels | replace "$labels.instance" "$labels.pod" | fromYaml).groups }}
{{- with $values.rules }}{{ $groups = append $groups (dict "name" "custom" "rules" .) }}{{ end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "zookeeper.metadata" (dict "root" . "labels" $values.additionalLabels) | nindent 2 }}
spec:
  groups: {{- toYaml $groups | nindent 2 }}
{{- end }}
