# Read when a container starts, so that scaling restarts no pod. A cluster is founded only if all its pods are there and empty.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "balsa.name" . }}-size
  labels: {{- include "balsa.labels" . | nindent 4 }}
data:
  ETCD_BALSA_FOUNDERS: {{ int .Values.replicaCount | quote }}
  ETCD_BALSA_VOTERS: {{ int .Values.voters | quote }}
{{- with include "balsa.defaults" . | fromYaml }}
---
# A container's own variables would override those of extraEnvVarsCM and extraEnvVarsSecret.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "balsa.name" $ }}-defaults
  labels: {{- include "balsa.labels" $ | nindent 4 }}
data: {{- toYaml . | nindent 2 }}
{{- end }}
