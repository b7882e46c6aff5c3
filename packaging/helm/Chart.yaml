apiVersion: v2
name: countersign
description: Approval policies and break-glass for high-risk operations
type: application
# script/package sets both to the release's version.
version: 0.0.0
appVersion: 0.0.0
kubeVersion: ">=1.25.0-0"
