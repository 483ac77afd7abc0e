# An application with an embedded member on a volume. See server/docs/deploying.md.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orders}
spec:
  replicas: 3
  serviceName: orders-members
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: orders}}
  template:
    metadata: {labels: {app: orders}}
    spec:
      terminationGracePeriodSeconds: 60
      # A new volume belongs to root. The image's user gets this group, whatever its own is, and so may write there.
      securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: orders
          image: REGISTRY/orders
          args:
            - --balsa.embedded.join=orders-members
            - --balsa.embedded.directory=/data
            - --balsa.embedded.async=true
          env: [{name: BALSA_EMBEDDED_JOIN_SECRET_VALUE, valueFrom: {secretKeyRef: {name: orders-join, key: secret}}}]
          volumeMounts: [{name: data, mountPath: /data}]
          startupProbe: {httpGet: {path: /actuator/health/liveness, port: 8080}, failureThreshold: 30}
          livenessProbe: {httpGet: {path: /actuator/health/liveness, port: 8080}}
          readinessProbe: {httpGet: {path: /actuator/health/readiness, port: 8080}, timeoutSeconds: 5}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}
