# Tekton: a task that deploys once Countersign approves, and a pipeline that uses it.
#
# The image needs the command `countersign` and your deployment tools. The secret `countersign` holds `url` and `token`.
# Pass the email address of whoever started the run as `started-by`. Without it, policies block a service account's request,
# unless they have `unknownTrigger: allow`.
# Pass what you deploy as `release`, such as its commit. Another run for the same release and reason continues the same request.
# Tekton has no queue, so each run waits on its own. If a newer release has gone out meanwhile, the older one is refused.
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: gated-deploy
spec:
  params:
    - name: project
      type: string
    - name: environment
      type: string
    - name: reason
      type: string
    - name: release
      type: string
    - name: started-by
      type: string
      default: ""
    - name: image
      type: string
      default: registry.example.com/deploy:latest
  workspaces:
    - name: source
  steps:
    - name: deploy
      image: $(params.image)
      workingDir: $(workspaces.source.path)
      env:
        # As variables, because Tekton would paste values into the script as they are. The token comes last: in a value,
        # Kubernetes replaces `$(NAME)` by a variable above it, so a reason could spell out the token.
        - name: PROJECT
          value: $(params.project)
        - name: ENVIRONMENT
          value: $(params.environment)
        - name: REASON
          value: $(params.reason)
        - name: STARTED_BY
          value: $(params.started-by)
        - name: KEY
          value: tekton-$(params.project)-$(params.environment)-$(params.release)
        - name: COUNTERSIGN_URL
          valueFrom: { secretKeyRef: { name: countersign, key: url } }
        - name: COUNTERSIGN_TOKEN
          valueFrom: { secretKeyRef: { name: countersign, key: token } }
      script: |
        #!/bin/sh
        # A key fits only one request, so another reason or file needs another key.
        KEY="$KEY-$({ echo "$REASON"; cat release.yaml deploy.sh; } | cksum | tr ' ' -)"
        # `exec` ends this step. Put a smoke test into a task of its own.
        exec countersign run --action release.deploy --project "$PROJECT" --environment "$ENVIRONMENT" \
          --reason "$REASON" --triggered-by "$STARTED_BY" --payload release.yaml --idempotency-key "$KEY" --timeout 24h \
          --not-before next-window --on-interrupt leave --ask-again \
          --bind deploy.sh -- ./deploy.sh release.yaml
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: release
spec:
  params:
    - name: reason
      type: string
    - name: release
      type: string
    - name: started-by
      type: string
      default: ""
  workspaces:
    - name: source
  tasks:
    - name: deploy
      taskRef:
        name: gated-deploy
      # Longer than the wait. The PipelineRun's own `timeouts` must allow it, too.
      timeout: 25h
      params:
        - name: project
          value: api
        - name: environment
          value: production
        - name: reason
          value: $(params.reason)
        - name: release
          value: $(params.release)
        - name: started-by
          value: $(params.started-by)
      workspaces:
        - name: source
          workspace: source
