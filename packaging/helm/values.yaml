# The public URL, such as https://countersign.example.com. Required.
publicUrl: ""

# A Secret whose keys are settings. It needs DATABASE_URL: postgres://USER:PASSWORD@HOST/DATABASE
# Put other secret settings there too, such as COUNTERSIGN_SMTP_URL. Required.
secret: ""

# Other settings: NAME: value.
settings: {}

# A Secret whose keys are mounted as files in /etc/countersign, such as the audit log's signing key.
files: ""

# Reads the client's address from X-Forwarded-For. Enable only if every request passes a proxy that sets it.
trustProxy: false

replicas: 2

image:
  repository: countersign
  tag: ""     # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []     # such as [{ name: registry }]

resources:
  requests: { cpu: 100m, memory: 512Mi }

service:
  type: ClusterIP
  port: 80

ingress:
  enabled: false
  className: ""
  annotations: {}     # see docs/proxies.md. For ingress-nginx:
  #  nginx.ingress.kubernetes.io/proxy-body-size: 16m
  #  nginx.ingress.kubernetes.io/proxy-read-timeout: "75"
  tlsSecret: ""

metrics:
  enabled: true       # on port 9000 of each pod
  podMonitor: false   # needs the Prometheus Operator
