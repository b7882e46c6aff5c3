# The public URL, such as https://countersign.example.com. Required.
publicUrl: ""

# A Secret whose keys are settings. It needs DATABASE_URL: postgres://USER:PASSWORD@HOST/DATABASE
# It also needs COUNTERSIGN_SECRETS_KEY, unless you set secretsKey. To make one, run: openssl rand -hex 32
# Put other secret settings there too, such as COUNTERSIGN_SMTP_URL. Required.
secret: ""

# Other settings: NAME: value. They override the settings that the chart derives from other values.
# For mail with OAuth, set COUNTERSIGN_SMTP_TOKEN_URL and COUNTERSIGN_SMTP_CLIENT_ID here, and COUNTERSIGN_SMTP_SCOPE unless you use
# Microsoft 365. The client's secret is the password of COUNTERSIGN_SMTP_URL, in the Secret.
settings: {}

# A Secret whose keys are mounted as files in /etc/countersign, such as the audit log's signing key.
files: ""

# The key in that Secret with the file that encrypts stored secrets, in place of COUNTERSIGN_SECRETS_KEY.
secretsKey: ""

# The key in that Secret with the file that signs the tokens of approved jobs. To make one, run: openssl genpkey -algorithm RSA
issuerKey: ""

# Reads the client's address from X-Forwarded-For. Enable only if every request passes a proxy that sets it.
trustProxy: false

# Set it to null if an autoscaler or `kubectl scale` decides.
replicas: 2

# The name of the Deployment and the Service. By default, it's derived from the release's name.
fullnameOverride: ""

image:
  repository: countersign
  tag: ""     # default: the chart's appVersion
  digest: ""  # sha256:…, used instead of the tag
  pullPolicy: IfNotPresent
  pullSecrets: []     # such as [{ name: registry }]

# These four apply to the server and to the migration job.
resources:
  requests: { cpu: 100m, memory: 512Mi }
nodeSelector: {}
tolerations: []
priorityClassName: ""

service:
  type: ClusterIP
  port: 80

ingress:
  enabled: false
  className: ""
  annotations: {}     # see docs/operation/proxies.md. For ingress-nginx:
  #  nginx.ingress.kubernetes.io/proxy-body-size: 31m
  #  nginx.ingress.kubernetes.io/proxy-read-timeout: "75"
  tlsSecret: ""

metrics:
  enabled: true       # on port 9000 of each pod
  podMonitor: false   # needs the Prometheus Operator
