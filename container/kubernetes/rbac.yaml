apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo
rules:
  # The leader lease and the other cluster state. Kubernetes cannot restrict create to a name.
  - apiGroups: [""]
    resources: [endpoints]
    verbs: [create, list, watch]
  - apiGroups: [""]
    resources: [endpoints]
    resourceNames: [demo, demo-config, demo-failover, demo-sync]
    verbs: [get, patch]
  # Each member writes its member key and its role label to its own Pod.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, patch]
  # Members check that these Services exist.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [demo, demo-config, demo-failover, demo-sync]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: demo
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: demo
subjects:
  - kind: ServiceAccount
    name: demo
