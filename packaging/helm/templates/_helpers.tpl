{{- define "countersign.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}
{{- end }}

{{- define "countersign.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "countersign.labels" -}}
{{ include "countersign.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Pod settings shared by the server and the migration job. */}}
{{- define "countersign.pod" -}}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  fsGroup: 65532
  seccompProfile: { type: RuntimeDefault }
{{- with .Values.files }}
volumes:
  - name: files
    secret: { secretName: {{ . | quote }}, defaultMode: 0440 }
{{- end }}
{{- end }}

{{- define "countersign.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- $secret := required "Set secret to the name of a Secret with DATABASE_URL." .Values.secret | quote }}
envFrom:
  - secretRef: { name: {{ $secret }} }
env:
  # Required, so that a pod fails to start instead of using a SQLite database that is lost with the pod.
  - name: DATABASE_URL
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: DATABASE_URL } }
  - name: COUNTERSIGN_PUBLIC_URL
    value: {{ required "Set publicUrl to the address that people open." .Values.publicUrl | quote }}
  - name: COUNTERSIGN_TRUST_PROXY
    value: {{ .Values.trustProxy | quote }}
  {{- if .Values.metrics.enabled }}
  - name: COUNTERSIGN_METRICS_LISTEN
    value: 0.0.0.0:9000
  {{- end }}
  {{- range $name, $value := .Values.settings }}
  - name: {{ $name }}
    value: {{ $value | quote }}
  {{- end }}
{{- if .Values.files }}
volumeMounts:
  - { name: files, mountPath: /etc/countersign, readOnly: true }
{{- end }}
{{- end }}
