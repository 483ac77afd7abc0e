# The headless Service at which the instances of an application find each other. See server/docs/deploying.md.
apiVersion: v1
kind: Service
metadata: {name: orders-members}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: orders}
  ports: [{name: peer, port: 2380}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: orders}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: orders}}
