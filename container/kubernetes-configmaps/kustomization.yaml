# The cluster of ../kubernetes, with its state in ConfigMaps instead of Endpoints. See docs/kubernetes-deployment.md.
#
# Members that use different objects would elect two primaries. So this variant changes two immutable fields, and
# Kubernetes refuses to replace one variant with the other. kubectl still applies the remaining objects, so each of
# them must be the same in both variants or have its own name.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../kubernetes

patches:
  # The selector is immutable.
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: demo
      spec:
        selector:
          matchLabels: {dcs: configmaps}
        template:
          metadata:
            labels: {dcs: configmaps}
          spec:
            containers:
              - name: postgresql
                env:
                  - {name: MATRIARCH_KUBERNETES_USE_ENDPOINTS, value: "false"}

  # Kustomize also writes the new name to the RoleBinding's roleRef, which is immutable.
  - target: {kind: Role, name: demo}
    patch: |
      - {op: replace, path: /metadata/name, value: demo-configmaps}
      - {op: replace, path: /rules/0/resources, value: [configmaps]}
      - {op: replace, path: /rules/1/resources, value: [configmaps]}
      - {op: replace, path: /rules/1/resourceNames/0, value: demo-leader}
      - {op: test, path: /rules/3/resources, value: [services]}
      - {op: remove, path: /rules/3}

  # With a selector on the Service "demo", Kubernetes would write to the Endpoints that hold the other variant's lease.
  - target: {kind: Service, name: demo}
    patch: |
      - {op: replace, path: /metadata/name, value: demo-primary}
      - {op: add, path: /spec/selector, value: {application: matriarch, cluster-name: demo, role: primary}}

  - target: {kind: Service, name: demo-(config|failover|sync)}
    patch: |
      $patch: delete
      apiVersion: v1
      kind: Service
      metadata:
        name: ignored
