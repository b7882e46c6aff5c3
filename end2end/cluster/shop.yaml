# Twelve objects of a small application. The tests apply them with kubectl, and as a Helm chart.
apiVersion: v1
kind: ServiceAccount
metadata: { name: shop }
---
apiVersion: v1
kind: Secret
metadata: { name: shop }
stringData: { password: correct-horse-battery }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: shop }
data:
  settings.ini: |
    [cart]
    limit = 20
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: uploads }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1024Mi } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: shop }
rules:
  - { apiGroups: [""], resources: [configmaps], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: shop }
roleRef: { kind: Role, name: shop }
subjects:
  - { kind: ServiceAccount, name: shop }
---
apiVersion: v1
kind: Service
metadata: { name: shop }
spec:
  type: NodePort
  selector: { app: shop }
  ports:
    - { name: http, port: 80, nodePort: 0 }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  replicas: 2
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      serviceAccount: shop
      containers:
        - name: shop
          image: shop:1
          resources: { limits: { cpu: 0.5, memory: 256Mi } }
          readinessProbe: { httpGet: { port: 8080 } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: shop }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: shop }
  maxReplicas: 5
  behavior: { scaleDown: { stabilizationWindowSeconds: 600 } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: import }
spec:
  template:
    metadata: { labels: { app: import } }
    spec:
      restartPolicy: Never
      containers: [{ name: import, image: "import:1" }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: shop }
spec:
  defaultBackend: { service: { name: shop, port: { name: http } } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: shop }
spec:
  podSelector: { matchLabels: { app: shop } }
  ingress: [{ ports: [{ port: 8080 }] }]
