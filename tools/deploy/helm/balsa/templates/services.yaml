# The service for clients; it routes only to ready members.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "balsa.name" . }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "balsa.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ int .Values.service.ports.client }}, targetPort: client}
---
# The service for peers. It publishes pods before they are ready, because they need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "balsa.headless" . }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "balsa.selector" . | nindent 4 }}
  ports:
    - {name: peer, port: 2380, targetPort: peer}
    - {name: client, port: 2379, targetPort: client}
    - {name: metrics, port: 2381, targetPort: metrics}
