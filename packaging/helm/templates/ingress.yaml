{{- if .Values.ingress.enabled }}
{{- $url := urlParse .Values.publicUrl }}
{{- $host := required "Begin publicUrl with https://." $url.hostname | quote }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "countersign.name" . }}
  labels: {{- include "countersign.labels" . | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations:
    {{- range $name, $value := . }}
    {{- if not (kindIs "invalid" $value) }}
    {{ $name | quote }}: {{ include "countersign.text" $value }}
    {{- end }}
    {{- end }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .Values.ingress.tlsSecret }}
  tls:
    - { hosts: [{{ $host }}], secretName: {{ . | quote }} }
  {{- end }}
  rules:
    - host: {{ $host }}
      http:
        paths:
          - path: {{ $url.path | default "/" }}
            pathType: Prefix
            backend:
              service:
                name: {{ include "countersign.name" . }}
                port: { name: http }
{{- end }}
