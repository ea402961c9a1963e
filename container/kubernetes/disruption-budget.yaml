# A node drain evicts one member at a time, and waits until that member is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {application: matriarch, cluster-name: demo}
