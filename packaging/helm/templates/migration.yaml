# Migrates the database once, before the new pods start.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "countersign.name" . }}-migration
  labels: {{- include "countersign.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  # Helm doesn't uninstall hooks. So a job that can't start fails after a day, and a failed one stays another, for its logs.
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ .Chart.Name }}-migration
        app.kubernetes.io/instance: {{ .Release.Name }}
    spec:
      {{- include "countersign.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: migration
          {{- include "countersign.container" . | nindent 10 }}
          args: [migrate]
