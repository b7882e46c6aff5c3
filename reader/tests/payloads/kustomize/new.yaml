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
  token: UzNDUi1uZXctdG9rZW4=
  username: UzNDUi1hZ2VudA==
kind: Secret
metadata:
  name: agent-credentials-66h975mdh9
  namespace: shop
type: Opaque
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
            name: agent-credentials-66h975mdh9
        - configMapRef:
            name: agent-config-hf678c7m2b
        image: agent:2.1.0
        name: agent
        volumeMounts:
        - mountPath: /host
          name: host
      hostNetwork: true
      volumes:
      - hostPath:
          path: /
        name: host
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: agent
  namespace: shop
spec:
  ingress:
  - {}
  podSelector:
    matchLabels:
      app: agent
  policyTypes:
  - Ingress
