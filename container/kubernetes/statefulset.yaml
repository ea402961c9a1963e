apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo
spec:
  # ctl.members in matriarch.yml lists the same members.
  replicas: 3
  serviceName: demo-members
  # A replica is not ready without a primary. With OrderedReady, demo-0 could wait forever for a primary that is not started.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {application: matriarch, cluster-name: demo}
  template:
    metadata:
      labels: {application: matriarch, cluster-name: demo}
    spec:
      serviceAccountName: demo
      # The variables for a Service named matriarch-* or patroni-* would be read as settings.
      enableServiceLinks: false
      # Time for PostgreSQL's shutdown checkpoint. Raise it if shared_buffers is large.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          # Preferred, so that the example also runs on a single node. In production, make it required.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {application: matriarch, cluster-name: demo}
      containers:
        - name: postgresql
          image: matriarch
          # Do not set "command": it would replace the image's entrypoint.
          args: [matriarch, /etc/matriarch/matriarch.yml]
          env:
            - name: MATRIARCH_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MATRIARCH_KUBERNETES_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: MATRIARCH_KUBERNETES_POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: MATRIARCH_POSTGRESQL_CONNECT_ADDRESS
              value: $(MATRIARCH_KUBERNETES_POD_IP):5432
            - name: MATRIARCH_RESTAPI_CONNECT_ADDRESS
              value: $(MATRIARCH_KUBERNETES_POD_IP):8008
            - name: MATRIARCH_SUPERUSER_PASSWORD
              valueFrom: {secretKeyRef: {name: demo-passwords, key: superuser}}
            - name: MATRIARCH_REPLICATION_PASSWORD
              valueFrom: {secretKeyRef: {name: demo-passwords, key: replication}}
            - name: MATRIARCH_REWIND_PASSWORD
              valueFrom: {secretKeyRef: {name: demo-passwords, key: rewind}}
            - name: MATRIARCH_RESTAPI_PASSWORD
              valueFrom: {secretKeyRef: {name: demo-passwords, key: restapi}}
          ports:
            - {name: postgresql, containerPort: 5432}
            - {name: rest-api, containerPort: 8008}
          # /liveness checks only the HA loop, so a long clone or crash recovery does not restart the container.
          startupProbe:
            httpGet: {path: /liveness, port: rest-api, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /liveness, port: rest-api, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readiness, port: rest-api, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          # No CPU limit: a throttled daemon can be late to renew the leader lease.
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: pgdata, mountPath: /pgdata}
            - {name: settings, mountPath: /etc/matriarch, readOnly: true}
            - {name: tls, mountPath: /etc/matriarch-tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: sockets, mountPath: /var/run/postgresql}
            - {name: shm, mountPath: /dev/shm}
      volumes:
        - name: settings
          configMap: {name: demo-settings}
        # PostgreSQL accepts a key that belongs to root only if others cannot read it. 288 is the octal mode 0440.
        - name: tls
          secret: {secretName: demo-tls, defaultMode: 288}
        - name: tmp
          emptyDir: {}
        - name: sockets
          emptyDir: {}
        # Parallel queries need more than the 64 MB that container runtimes provide.
        - name: shm
          emptyDir: {medium: Memory}
  volumeClaimTemplates:
    - metadata:
        name: pgdata
        labels: {application: matriarch, cluster-name: demo}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
