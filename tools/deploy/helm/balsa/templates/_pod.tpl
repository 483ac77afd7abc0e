{{/* The pod template, indented for the StatefulSet. */}}
{{- define "balsa.pod" -}}
{{- $name := include "balsa.name" . -}}
{{- $secrets := include "balsa.secrets" . | fromYaml -}}
{{- $settings := include "balsa.settings" . | fromYaml -}}
{{- with $settings.Error }}{{ fail . }}{{ end -}}
{{- range .Values.extraEnvVars }}{{ $settings = omit $settings .name }}{{ end -}}
{{- $defaults := include "balsa.defaults" . | fromYaml -}}
{{- range $variable, $value := $defaults }}{{ $settings = omit $settings $variable }}{{ end -}}
{{- $extra := dict -}}
{{- range .Values.extraEnvVars }}{{ $_ := set $extra .name true }}{{ end -}}
{{- $ownTmp := true -}}
{{- range .Values.extraVolumeMounts }}{{ if eq (clean .mountPath) "/tmp" }}{{ $ownTmp = false }}{{ end }}{{ end }}
    metadata:
      labels: {{- merge (include "balsa.labels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381" }}
      {{- $restart := ternary (dict) (dict "defaults-checksum" (toJson $defaults | sha256sum)) (empty $defaults) }}
      {{- with merge $restart .Values.podAnnotations (ternary (dict) $scrape .Values.metrics.serviceMonitor.enabled) }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- if or .Values.serviceAccount.create .Values.serviceAccount.name }}
      serviceAccountName: {{ .Values.serviceAccount.name | default $name }}
      {{- end }}
      automountServiceAccountToken: false
      # A service named etcd would add variables that look like settings.
      enableServiceLinks: false
      {{- with concat ((.Values.global).imagePullSecrets | default list) .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ if kindIs "string" . }}{{ . }}{{ else }}{{ .name }}{{ end }}
        {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- if ne (toString .Values.podSecurityContext.enabled) "false" }}
      {{- /* An empty text stands for no value, because Helm does not pass on a parent chart's null. */}}
      {{- $context := omit .Values.podSecurityContext "enabled" }}
      {{- range $key, $value := $context }}{{ if eq (toString $value) "" }}{{ $_ := unset $context $key }}{{ end }}{{ end }}
      securityContext: {{- toYaml $context | nindent 8 }}
      {{- end }}
      {{- if .Values.affinity }}
      affinity: {{- toYaml .Values.affinity | nindent 8 }}
      {{- else if eq .Values.podAntiAffinityPreset "hard" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "balsa.selector" . | nindent 18 }}
      {{- else if eq .Values.podAntiAffinityPreset "soft" }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "balsa.selector" . | nindent 20 }}
      {{- end }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "balsa.selector" . | nindent 14 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: balsa
          image: {{ include "balsa.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [balsa]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            {{- if not $extra.ETCD_BALSA_ZONE }}
            # Empty, unless Kubernetes copies this label from the node.
            - name: ETCD_BALSA_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            {{- end }}
            {{- range $variable, $value := $settings }}
            {{- if $value }}
            - {name: {{ $variable }}, value: {{ quote $value }}}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          envFrom:
            - configMapRef: {name: {{ $name }}-size}
            {{- if $defaults }}
            - configMapRef: {name: {{ $name }}-defaults}
            {{- end }}
            {{- with .Values.extraEnvVarsCM }}
            - configMapRef: {name: {{ quote . }}}
            {{- end }}
            {{- range compact (list .Values.backup.existingSecret .Values.extraEnvVarsSecret) }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          {{- range $probe, $path := dict "startupProbe" "/livez" "livenessProbe" "/livez" "readinessProbe" "/readyz" }}
          {{- $timing := get $.Values $probe }}
          {{- if ne (toString $timing.enabled) "false" }}
          {{ $probe }}:
            {{- if not (pick $timing "httpGet" "exec" "tcpSocket" "grpc") }}
            httpGet: {path: {{ $path }}, port: metrics}
            {{- end }}
            {{- omit $timing "enabled" | toYaml | nindent 12 }}
          {{- end }}
          {{- end }}
          resources: {{- include "balsa.resources" . | nindent 12 }}
          {{- if ne (toString .Values.containerSecurityContext.enabled) "false" }}
          securityContext: {{- omit .Values.containerSecurityContext "enabled" | toYaml | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/balsa}
            {{- if $ownTmp }}
            - {name: tmp, mountPath: /tmp}
            {{- end }}
            {{- if .Values.backup.existingClaim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
            {{- range $directory, $secret := $secrets }}
            - {name: {{ $directory }}, mountPath: /etc/balsa/{{ $directory }}, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if $ownTmp }}
        - {name: tmp, emptyDir: {}}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- with .Values.backup.existingClaim }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- range $directory, $secret := $secrets }}
        # 288 is the mode 0440.
        - {name: {{ $directory }}, secret: {secretName: {{ quote $secret }}, defaultMode: 288}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end -}}
