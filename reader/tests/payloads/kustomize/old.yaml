apiVersion: v1
data:
  LOG_LEVEL: info
kind: ConfigMap
metadata:
  name: agent-config-hf678c7m2b
  namespace: shop
---
apiVersion: v1
data:
  token: UzNDUi1vbGQtdG9rZW4=
  username: UzNDUi1hZ2VudA==
kind: Secret
metadata:
  name: agent-credentials-7fk2ff9kmb
  namespace: shop
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: orders-data
  namespace: shop
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
  namespace: shop
spec:
  selector:
    matchLabels:
      app: agent
  template:
    metadata:
      labels:
        app: agent
    spec:
      containers:
      - envFrom:
        - secretRef:
            name: agent-credentials-7fk2ff9kmb
        - configMapRef:
            name: agent-config-hf678c7m2b
        image: agent:2.1.0
        name: agent
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: agent
  namespace: shop
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app: api
    ports:
    - port: 9100
  podSelector:
    matchLabels:
      app: agent
  policyTypes:
  - Ingress
