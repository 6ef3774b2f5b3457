{{- if and (include "zookeeper.usesTls" .) .Values.tls.certManager.create }}
{{- $name := include "zookeeper.fullname" . }}
{{- $domain := printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "zookeeper.metadata" (dict "root" .) | nindent 2 }}
spec:
  secretName: {{ include "zookeeper.tlsSecret" . }}
  commonName: {{ quote $name }}
  dnsNames:
  - {{ printf "*.%s-headless.%s" $name $domain | quote }}
  - {{ quote $name }}
  - {{ $name }}.{{ .Release.Namespace }}
  - {{ $name }}.{{ .Release.Namespace }}.svc
  - {{ $name }}.{{ $domain }}
  {{- range .Values.tls.certManager.dnsNames }}
  - {{ quote . }}
  {{- end }}
  usages:
  - server auth
  - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
  additionalOutputFormats:
  - type: CombinedPEM
  issuerRef:
    kind: {{ .Values.tls.certManager.issuerKind }}
    name: {{ required "tls.certManager.issuerName is not set" .Values.tls.certManager.issuerName }}
{{- end }}
