{{- if or (kindIs "invalid" .Values.replicas) (gt (int .Values.replicas) 1) }}
# Keeps a pod available while nodes are drained.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "countersign.name" . }}
  labels: {{- include "countersign.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "countersign.selector" . | nindent 6 }}
{{- end }}
