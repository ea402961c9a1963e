# Additional permissions for `bypass_api_service: true`. Set the namespace of your service account in the last line.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: matriarch-api-servers
  namespace: default # do not change: the Endpoints of the API servers are always in this namespace
rules:
  - apiGroups: [""]
    resources: [endpoints]
    resourceNames: [kubernetes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: matriarch-api-servers
  namespace: default # do not change: the namespace of the Role
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: matriarch-api-servers
subjects:
  - kind: ServiceAccount
    name: matriarch
    namespace: default # the namespace of your service account
