# Argo CD: a PreSync hook, next to the application's manifests.
#
# The sync waits for this job and fails if the job fails. The image is the one with the command (see "Install" in the
# manual), and the secret `countersign` holds `url` and `token`. The job runs nothing itself: Argo CD syncs once the request
# is approved and claimed.
#
# A hook doesn't learn which manifests it guards, so each sync has its own request. The job has no time limit, and waits
# through a freeze with its approval. If you terminate the sync, cancel its request on its page.
#
# Nor does a hook learn who started the sync. With a service account's token, the policies therefore need
# `unknownTrigger: allow`, and whoever syncs can also approve.
apiVersion: batch/v1
kind: Job
metadata:
  # Not `generateName`, which Kustomize refuses.
  name: countersign-gate
  annotations:
    argocd.argoproj.io/hook: PreSync
    # The job stays for its logs until the next sync.
    argocd.argoproj.io/hook-delete-policy: BeforeHookCreation
spec:
  # A pod that replaces an evicted one continues the same request. After a rejection, it fails too.
  backoffLimit: 2
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: gate
          image: registry.example.com/countersign-cli:0.5.0
          resources:
            requests: { cpu: 10m, memory: 32Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          env:
            - name: COUNTERSIGN_URL
              valueFrom: { secretKeyRef: { name: countersign, key: url } }
            - name: COUNTERSIGN_TOKEN
              valueFrom: { secretKeyRef: { name: countersign, key: token } }
            - name: JOB
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" } }
          command: [sh, -c]
          args:
            - |
              exec countersign run --action release.deploy --project api --environment production \
                --reason "Argo CD syncs api (job ${JOB:?needs Kubernetes 1.27 or later})" --idempotency-key "argocd-$JOB" \
                --not-before next-window --on-interrupt leave -- true
