# Three members in Kubernetes: kubectl apply -f tools/deploy/kubernetes/balsa.yaml
#
# Members find each other by the DNS names of the headless service. A pod is ready when it can reach a quorum (/readyz), and live
# when it can read its own state (/livez).
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa
  labels: {app.kubernetes.io/name: balsa}
data:
  ETCD_INITIAL_CLUSTER: "balsa-0=http://balsa-0.balsa-peers:2380,balsa-1=http://balsa-1.balsa-peers:2380,balsa-2=http://balsa-2.balsa-peers:2380"
  ETCD_INITIAL_CLUSTER_STATE: "new"
  ETCD_INITIAL_CLUSTER_TOKEN: "balsa"
  ETCD_DATA_DIR: "/var/lib/balsa/data"
  ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:2379"
  ETCD_LISTEN_PEER_URLS: "http://0.0.0.0:2380"
  ETCD_LISTEN_METRICS_URLS: "http://0.0.0.0:2381"
  ETCD_AUTO_COMPACTION_MODE: "periodic"
  ETCD_AUTO_COMPACTION_RETENTION: "48h"
  ETCD_QUOTA_BACKEND_BYTES: "4294967296"
  # To enable backups, uncomment the three lines that mention them, and create a claim balsa-backups with the access mode
  # ReadWriteMany, because the members share it.
  # ETCD_BALSA_BACKUP_DIR: "/backups"
  BALSA_JAVA_OPTS: "-XX:MaxRAMPercentage=50"
---
# The service for clients; it routes only to ready members.
apiVersion: v1
kind: Service
metadata:
  name: balsa
  labels: {app.kubernetes.io/name: balsa}
spec:
  selector: {app.kubernetes.io/name: balsa}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
# The service for peers. It publishes pods before they are ready, because they need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-peers
  labels: {app.kubernetes.io/name: balsa}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: balsa}
  ports:
    - {name: peer, port: 2380, targetPort: peer}
    - {name: client, port: 2379, targetPort: client}
    - {name: metrics, port: 2381, targetPort: metrics}
---
# Voluntary disruptions may take down one of the three members.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
  labels: {app.kubernetes.io/name: balsa}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: balsa}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels: {app.kubernetes.io/name: balsa}
spec:
  serviceName: balsa-peers
  replicas: 3
  # The pods start in parallel, because none can become ready alone.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: balsa}
  template:
    metadata:
      labels: {app.kubernetes.io/name: balsa}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "2381"
    spec:
      # On SIGTERM, a member transfers leadership, completes pending requests and closes the store.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: balsa}
      containers:
        - name: balsa
          image: balsa:0.1.0
          imagePullPolicy: IfNotPresent
          command:
            - balsa
            - --name=$(POD_NAME)
            - --advertise-client-urls=http://$(POD_NAME).balsa-peers:2379
            - --initial-advertise-peer-urls=http://$(POD_NAME).balsa-peers:2380
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          envFrom:
            - configMapRef: {name: balsa}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            - {name: tmp, mountPath: /tmp}
            # - {name: backups, mountPath: /backups}
      volumes:
        - name: tmp
          emptyDir: {}
        # - {name: backups, persistentVolumeClaim: {claimName: balsa-backups}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
