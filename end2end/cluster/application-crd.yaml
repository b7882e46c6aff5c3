# A stand-in for Argo CD's definition of Applications. Like the real one, it has no subresource for the status.
# To test with the real one, set ARGOCD_CRD to the path of Argo CD's manifests/crds/application-crd.yaml.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: applications.argoproj.io
spec:
  group: argoproj.io
  scope: Namespaced
  names: { kind: Application, plural: applications }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true }
