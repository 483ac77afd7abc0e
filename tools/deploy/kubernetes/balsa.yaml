# A self-managing cluster whose members and clients share a secret:
#   kubectl create secret generic balsa-join --from-literal=join-secret=$(openssl rand -hex 32)
#   kubectl apply -f tools/deploy/kubernetes/balsa.yaml
# Generated from the Helm chart by tools/deploy/kubernetes/generate; see server/docs/kubernetes.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: "balsa"
    app.kubernetes.io/instance: "balsa"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "balsa"
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2380}, {port: 2379}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: "balsa"
    - ports: [{port: 2379}]
    - ports: [{port: 2381}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: "balsa"
    app.kubernetes.io/instance: "balsa"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "balsa"
---
# Read when a container starts, so that scaling restarts no pod. A cluster is founded only if all its pods are there and empty.
apiVersion: v1
kind: ConfigMap
metadata:
  name: balsa-size
  labels:
    app.kubernetes.io/name: "balsa"
    app.kubernetes.io/instance: "balsa"
data:
  ETCD_BALSA_FOUNDERS: "3"
  ETCD_BALSA_VOTERS: "3"
---
# The service for clients; it routes only to ready members.
apiVersion: v1
kind: Service
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: "balsa"
    app.kubernetes.io/instance: "balsa"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "balsa"
  ports:
    - {name: client, port: 2379, targetPort: client}
---
# The service for peers. It publishes pods before they are ready, because they need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-peers
  labels:
    app.kubernetes.io/name: "balsa"
    app.kubernetes.io/instance: "balsa"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "balsa"
  ports:
    - {name: peer, port: 2380, targetPort: peer}
    - {name: client, port: 2379, targetPort: client}
    - {name: metrics, port: 2381, targetPort: metrics}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: "balsa"
    app.kubernetes.io/instance: "balsa"
  annotations: {pod-checksum: "6526abd5d9365c4e3f8b7a2c649a3669fef9c790e4cf65c66fd28f9346c6fb25"}
spec:
  serviceName: balsa-peers
  replicas: 3
  # The pods start in parallel, because none can become ready alone.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: "balsa"
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: balsa
        app.kubernetes.io/name: balsa
      annotations:
        prometheus.io/port: "2381"
        prometheus.io/scrape: "true"
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # A service named etcd would add variables that look like settings.
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: "balsa"
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "balsa"
      containers:
        - name: balsa
          image: balsa:0.4.0
          imagePullPolicy: IfNotPresent
          command: [balsa]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # Empty, unless Kubernetes copies this label from the node.
            - name: ETCD_BALSA_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            - {name: ETCDCTL_SECRET_FILE, value: "/etc/balsa/join/join-secret"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "https://$(POD_NAME).balsa-peers.$(POD_NAMESPACE).svc.cluster.local:2379"}
            - {name: ETCD_AUTO_COMPACTION_MODE, value: "periodic"}
            - {name: ETCD_AUTO_COMPACTION_RETENTION, value: "48h"}
            - {name: ETCD_BALSA_JOIN, value: "balsa-peers"}
            - {name: ETCD_BALSA_JOIN_SECRET_FILE, value: "/etc/balsa/join/join-secret"}
            - {name: ETCD_BALSA_OBSERVER_TIMEOUT, value: "10m"}
            - {name: ETCD_DATA_DIR, value: "/var/lib/balsa/data"}
            - {name: ETCD_HOST_WHITELIST, value: "*,balsa-peers.$(POD_NAMESPACE).svc.cluster.local,*.balsa-peers.$(POD_NAMESPACE).svc.cluster.local,localhost,balsa,balsa.$(POD_NAMESPACE),balsa.$(POD_NAMESPACE).svc,balsa.$(POD_NAMESPACE).svc.cluster.local"}
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(POD_NAME).balsa-peers:2380"}
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: "balsa"}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "https://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_METRICS_URLS, value: "http://0.0.0.0:2381"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_LOG_LEVEL, value: "info"}
            - {name: ETCD_NAME, value: "$(POD_NAME)"}
            - {name: ETCD_QUOTA_BACKEND_BYTES, value: "4294967296"}
          envFrom:
            - configMapRef: {name: balsa-size}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            failureThreshold: 3
            periodSeconds: 5
            timeoutSeconds: 5
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            failureThreshold: 300
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            - {name: tmp, mountPath: /tmp}
            - {name: join, mountPath: /etc/balsa/join, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        # 288 is the mode 0440.
        - {name: join, secret: {secretName: "balsa-join", defaultMode: 288}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests: {storage: 10Gi}
