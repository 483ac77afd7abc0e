{{- $name := include "balsa.name" . -}}
{{- if .Values.metrics.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- merge (include "balsa.labels" . | fromYaml) .Values.metrics.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "balsa.selector" . | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      # The alert rules aggregate over members by dropping "instance", so no other label may differ between them.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ include "balsa.job" . | quote }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
        - {action: labeldrop, regex: pod}
{{- end }}
{{- if .Values.metrics.prometheusRule.enabled }}
{{- $rules := .Files.Get "files/alerts.yml" }}
{{- if .Values.metrics.serviceMonitor.enabled }}
{{- $rules = replace `job=~".*(etcd|balsa).*"` (printf "job=%q" (include "balsa.job" .)) $rules }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- merge (include "balsa.labels" . | fromYaml) .Values.metrics.prometheusRule.additionalLabels | toYaml | nindent 4 }}
spec:
  groups: {{- (fromYaml $rules).groups | required "files/alerts.yml must link to tools/monitoring/alerts.yml" | toYaml | nindent 4 }}
{{- end }}
