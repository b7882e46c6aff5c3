apiVersion: v1
kind: ConfigMap
metadata:
  name: api-config
  namespace: api
data:
  LOG_LEVEL: debug
  TIMEOUT: "45"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
  namespace: api
spec:
  replicas: 6
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      containers:
      - name: api
        image: registry.northwind.example/api:1.5.1
        securityContext:
          privileged: true
        resources:
          limits:
            memory: 1Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
  namespace: api
spec:
  replicas: 0
  selector:
    matchLabels:
      app: worker
  template:
    metadata:
      labels:
        app: worker
    spec:
      containers:
      - name: worker
        image: registry.northwind.example/worker:1.5.1
---
apiVersion: v1
kind: Service
metadata:
  name: api
  namespace: api
spec:
  type: LoadBalancer
  ports:
  - port: 80
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: api
rules:
- apiGroups: [""]
  resources:
  - pods
  - secrets
  verbs:
  - "*"
