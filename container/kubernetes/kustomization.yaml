# A PostgreSQL cluster named "demo", with three members. See docs/kubernetes-deployment.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

images:
  - name: matriarch
    newName: matriarch # your image, including its registry
    newTag: 0.4.0

resources:
  - rbac.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml

# The name of the ConfigMap includes a hash of the file, so a change replaces the Pods one at a time.
configMapGenerator:
  - name: demo-settings
    files:
      - matriarch.yml
