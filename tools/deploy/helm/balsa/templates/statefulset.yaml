{{- include "balsa.validate" . -}}
{{- $name := include "balsa.name" . -}}
{{- $pod := include "balsa.pod" . -}}
{{- include "balsa.validateRollout" (list . (sha256sum $pod)) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
  annotations: {pod-checksum: {{ sha256sum $pod | quote }}}
spec:
  serviceName: {{ include "balsa.headless" . }}
  replicas: {{ int .Values.replicaCount }}
  # The pods start in parallel, because none can become ready alone.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "balsa.selector" . | nindent 6 }}
  template:
    {{- $pod }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: {{ toJson .Values.persistence.accessModes }}
        {{- with include "balsa.storageClass" . }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
  {{- end }}
