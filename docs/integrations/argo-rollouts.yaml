# Argo Rollouts: an analysis that waits until a request can run.
#
# Open the request first, in the pipeline that changes the Rollout (`countersign request open …`), and pass its id as the
# argument `request`. The secret `countersign` holds `token` (scope requests.read).
#
# Until the request can run, the answer is 409, which Argo counts as an error. It asks again 10 seconds after each error,
# whatever `interval` says, so the limit of 8640 errors in a row is a day. A rejected request waits that long, too: abort
# the rollout (`kubectl argo rollouts abort api`).
#
# In a Helm chart, Helm would read the `args` placeholders as its own. Escape them, as in {{ `{{ args.request }}` }}.
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata:
  name: countersign
spec:
  args:
    - name: request
    - name: api-token
      valueFrom:
        secretKeyRef:
          name: countersign
          key: token
  metrics:
    - name: approved
      # One answer without an error is enough.
      count: 1
      consecutiveErrorLimit: 8640
      successCondition: result == true
      provider:
        web:
          url: "https://countersign.example.com/api/v1/requests/{{ args.request }}/gate"
          headers:
            - key: Authorization
              value: "Bearer {{ args.api-token }}"
          jsonPath: "{$.data.ok}"
---
# In the Rollout, before traffic is shifted:
#
#   spec:
#     strategy:
#       canary:
#         steps:
#           - analysis:
#               templates:
#                 - templateName: countersign
#               args:
#                 - name: request
#                   value: 01900000-0000-7000-8000-000000000042
