# The primary. This Service has no selector: the write that acquires the leader lease also sets the address in its Endpoints.
apiVersion: v1
kind: Service
metadata:
  name: demo
spec:
  ports:
    - {name: postgresql, port: 5432}
---
# The replicas that are ready.
apiVersion: v1
kind: Service
metadata:
  name: demo-replicas
spec:
  selector: {application: matriarch, cluster-name: demo, role: replica}
  ports:
    - {name: postgresql, port: 5432}
---
# A DNS name for each member, such as demo-0.demo-members.
apiVersion: v1
kind: Service
metadata:
  name: demo-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {application: matriarch, cluster-name: demo}
  ports:
    - {name: postgresql, port: 5432}
    - {name: rest-api, port: 8008}
---
# No client uses the next three Services. Their Endpoints hold cluster state, and Kubernetes deletes Endpoints without a Service.
apiVersion: v1
kind: Service
metadata:
  name: demo-config
spec:
  clusterIP: None
---
apiVersion: v1
kind: Service
metadata:
  name: demo-failover
spec:
  clusterIP: None
---
apiVersion: v1
kind: Service
metadata:
  name: demo-sync
spec:
  clusterIP: None
