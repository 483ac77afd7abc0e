# An application with an embedded member on temporary storage. See server/docs/deploying.md.
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  replicas: 3
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}   # a pod stops only when its successor has joined
  selector: {matchLabels: {app: orders}}
  template:
    metadata: {labels: {app: orders}}
    spec:
      terminationGracePeriodSeconds: 60
      volumes: [{name: data, emptyDir: {}}]
      containers:
        - name: orders
          image: REGISTRY/orders
          args:
            - --balsa.embedded.join=orders-members
            - --balsa.embedded.temporary-directory=/data
            - --balsa.embedded.async=true
          env: [{name: BALSA_EMBEDDED_JOIN_SECRET_VALUE, valueFrom: {secretKeyRef: {name: orders-join, key: secret}}}]
          volumeMounts: [{name: data, mountPath: /data}]
          startupProbe: {httpGet: {path: /actuator/health/liveness, port: 8080}, failureThreshold: 30}
          livenessProbe: {httpGet: {path: /actuator/health/liveness, port: 8080}}
          readinessProbe: {httpGet: {path: /actuator/health/readiness, port: 8080}, timeoutSeconds: 5}
