{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "zookeeper.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "zookeeper.selector" . | nindent 6 }}
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - ports:
    - port: {{ include "zookeeper.clientPortName" . }}
    {{- if eq (toString .Values.networkPolicy.allowExternal) "false" }}
    from:
    - podSelector:
        matchLabels:
          {{- include "zookeeper.release" . | nindent 10 }}
    - podSelector:
        matchLabels:
          {{ include "zookeeper.fullname" . }}-client: 'true'
    {{- else if not (or (.Values.externalAccess).enabled (eq (include "zookeeper.layout" .) "bitnami")) }}
    from:
    - namespaceSelector: {}
    {{- end }}
  - ports:
    - port: metrics
    from:
    - namespaceSelector: {}
  {{- /* A backup follows the ensemble like a member. */}}
  - ports:
    - port: follower
    - port: election
    from:
    - podSelector:
        matchLabels:
          {{- include "zookeeper.release" . | nindent 10 }}
  {{- with .Values.networkPolicy.extraIngress }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  egress:
  {{- if .Values.networkPolicy.allowExternalEgress }}
  - {}
  {{- end }}
  {{- with .Values.networkPolicy.extraEgress }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  - to:
    - podSelector:
        matchLabels:
          {{- include "zookeeper.selector" . | nindent 10 }}
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    # The pods of OpenShift's DNS listen there, and ports are judged behind the service.
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
{{- end }}
