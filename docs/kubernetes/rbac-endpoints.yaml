# Permissions that a member needs with `use_endpoints: true`. Set your namespace in all four places.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: matriarch
  namespace: default
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: matriarch
  namespace: default
rules:
  - apiGroups: [""]
    resources: [endpoints]
    # delete and deletecollection are needed only to remove a cluster from the DCS.
    verbs: [create, get, list, patch, update, watch, delete, deletecollection]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, patch, update, watch]
  # To create the headless Services SCOPE-config, SCOPE-sync and SCOPE-failover.
  # If you create them yourself, replace create with get.
  - apiGroups: [""]
    resources: [services]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: matriarch
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: matriarch
subjects:
  - kind: ServiceAccount
    name: matriarch
    namespace: default
