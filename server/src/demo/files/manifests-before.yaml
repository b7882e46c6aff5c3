apiVersion: v1
kind: ConfigMap
metadata:
  name: api-config
  namespace: api
data:
  LOG_LEVEL: info
  TIMEOUT: "30"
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
        image: registry.northwind.example/api:1.5.0
        securityContext:
          privileged: false
        resources:
          limits:
            memory: 512Mi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
  namespace: api
spec:
  replicas: 4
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
        image: registry.northwind.example/worker:1.5.0
---
apiVersion: v1
kind: Service
metadata:
  name: api
  namespace: api
spec:
  type: ClusterIP
  ports:
  - port: 80
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: customer-uploads
  namespace: api
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 500Gi
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: api
rules:
- apiGroups: [""]
  resources:
  - pods
  verbs:
  - get
