{{/* The server's variables. None may depend on replicaCount, or scaling would restart the pods. */}}
{{- define "balsa.settings" -}}
{{- $values := .Values -}}
{{- $client := $values.auth.client -}}
{{- $peer := $values.auth.peer -}}
{{- $backup := $values.backup -}}
{{- $qualified := printf "%s.$(POD_NAMESPACE).svc.%s" (include "balsa.headless" .) $values.clusterDomain -}}
{{- /* Certificates need the full name. Without them, peer URLs are those that the plain manifest has always had. */ -}}
{{- $peers := ternary $qualified (include "balsa.headless" .) $peer.secureTransport -}}
{{- /* For commands inside the pod, unless it would bypass the check of clients' certificates or of the secret. */ -}}
{{- $plainOnLoopback := and (eq (include "balsa.clientScheme" .) "https") (not $client.enableAuthentication) (not (include "balsa.clientsNeedSecret" .)) -}}
ETCD_NAME: $(POD_NAME)
ETCD_DATA_DIR: /var/lib/balsa/data
ETCD_BALSA_JOIN: {{ $peers | quote }}
ETCD_BALSA_OBSERVER_TIMEOUT: {{ $values.observerTimeout | quote }}
ETCD_INITIAL_CLUSTER_TOKEN: {{ $values.initialClusterToken | default (printf "$(POD_NAMESPACE)/%s" (include "balsa.name" .)) | quote }}
ETCD_LISTEN_CLIENT_URLS: {{ include "balsa.clientScheme" . }}://0.0.0.0:2379{{ if $plainOnLoopback }},http://127.0.0.1:2379{{ end }}
ETCD_LISTEN_PEER_URLS: {{ include "balsa.scheme" $peer }}://0.0.0.0:2380
ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
ETCD_ADVERTISE_CLIENT_URLS: {{ include "balsa.clientScheme" . }}://$(POD_NAME).{{ $qualified }}:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS: {{ include "balsa.scheme" $peer }}://$(POD_NAME).{{ $peers }}:2380
ETCD_AUTO_COMPACTION_MODE: {{ $values.autoCompactionMode | quote }}
ETCD_AUTO_COMPACTION_RETENTION: {{ include "balsa.text" $values.autoCompactionRetention | quote }}
ETCD_QUOTA_BACKEND_BYTES: {{ include "balsa.text" $values.quotaBackendBytes | quote }}
ETCD_LOG_LEVEL: {{ $values.logLevel | quote }}
{{- $priorities := list }}
{{- range $label, $priority := $values.leaderPriority }}
{{- $priorities = append $priorities (printf "%s=%d" $label (int $priority)) }}
{{- end }}
ETCD_BALSA_LEADER_PRIORITY: {{ join "," $priorities | quote }}
{{- if not $values.persistence.enabled }}
ETCD_BALSA_EPHEMERAL: "true"
{{- end }}
{{- if $values.auth.insecure }}
ETCD_BALSA_INSECURE: "true"
{{- end }}
{{- if $values.auth.rbac.create }}
ETCD_ROOT_PASSWORD_FILE: /etc/balsa/root/{{ $values.auth.rbac.existingSecretPasswordKey }}
{{- end }}
{{- if include "balsa.hasTls" (list . "client") }}
ETCD_CERT_FILE: /etc/balsa/client/{{ $client.certFilename }}
ETCD_KEY_FILE: /etc/balsa/client/{{ $client.certKeyFilename }}
{{- end }}
{{- if $client.enableAuthentication }}
ETCD_CLIENT_CERT_AUTH: "true"
ETCD_TRUSTED_CA_FILE: /etc/balsa/client/{{ $client.caFilename }}
{{- end }}
{{- if $peer.secureTransport }}
ETCD_PEER_CERT_FILE: /etc/balsa/peer/{{ $peer.certFilename }}
ETCD_PEER_KEY_FILE: /etc/balsa/peer/{{ $peer.certKeyFilename }}
ETCD_PEER_TRUSTED_CA_FILE: /etc/balsa/peer/{{ $peer.caFilename }}
ETCD_PEER_CLIENT_CERT_AUTH: "true"
# A new pod's address has no name in DNS yet.
ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION: "true"
{{- if and $values.auth.certManager.enabled (not $peer.existingSecret) }}
# The issuer may sign the certificates of clients, too.
ETCD_PEER_CERT_ALLOWED_CN: {{ include "balsa.name" . }}-peer
{{- end }}
{{- else if $peer.joinSecret.enabled }}
ETCD_BALSA_JOIN_SECRET_FILE: /etc/balsa/join/join-secret
{{- end }}
{{- if include "balsa.clientsNeedSecret" . }}
# For balsactl inside the pod.
ETCDCTL_SECRET_FILE: /etc/balsa/join/join-secret
# Adds the names of the services to the secret's certificate.
ETCD_HOST_WHITELIST: {{ prepend (include "balsa.dnsNames" (list . "client" "$(POD_NAMESPACE)") | fromJsonArray) "*" | join "," | quote }}
{{- end }}
{{- if or $backup.url $backup.existingClaim }}
ETCD_BALSA_BACKUP_DIR: {{ $backup.url | default "/backups" | quote }}
ETCD_BALSA_BACKUP_INTERVAL: {{ $backup.interval | quote }}
ETCD_BALSA_BACKUP_RETENTION: {{ include "balsa.text" $backup.retention | quote }}
ETCD_BALSA_BACKUP_LAG: {{ $backup.lag | quote }}
ETCD_BALSA_BACKUP_RESTORE: {{ $backup.restore | quote }}
ETCD_BALSA_BACKUP_RECIPIENT: {{ $backup.recipient | quote }}
{{- if $backup.unencrypted }}
ETCD_BALSA_BACKUP_UNENCRYPTED: "true"
{{- end }}
AWS_ENDPOINT_URL: {{ $backup.endpoint | quote }}
AWS_REGION: {{ $backup.region | quote }}
{{- if $backup.caSecret }}
AWS_CA_BUNDLE: /etc/balsa/backup-ca/{{ $backup.caFilename | default "ca.crt" }}
{{- end }}
{{- if $backup.identitySecret }}
ETCD_BALSA_BACKUP_IDENTITY: /etc/balsa/backup/identity
{{- end }}
{{- end }}
{{- if $values.encryption.existingSecret }}
{{- with $values.encryption.keyFilename }}
ETCD_BALSA_ENCRYPTION_KEY_FILE: /etc/balsa/encryption/{{ . }}
{{- end }}
{{- with $values.encryption.previousKeyFilename }}
ETCD_BALSA_ENCRYPTION_PREVIOUS_KEY_FILE: /etc/balsa/encryption/{{ . }}
{{- end }}
{{- end }}
{{- if $values.audit.enabled }}
ETCD_BALSA_AUDIT_LOG: stdout
ETCD_BALSA_AUDIT_METHODS: {{ $values.audit.methods | quote }}
{{- end }}
{{- end -}}

{{/* The variables that extraEnvVarsCM and extraEnvVarsSecret may override. The others tie a member to its data and its peers. */}}
{{- define "balsa.tunable" -}}
^(AWS_|ETCD_(AUTO_COMPACTION_|QUOTA_|LOG_|BALSA_(BACKUP_|AUDIT_|OBSERVER_TIMEOUT|LEADER_PRIORITY)))
{{- end -}}

{{/* The chart's values for them; none if there is nothing that could override them. */}}
{{- define "balsa.defaults" -}}
{{- if or .Values.extraEnvVarsCM .Values.extraEnvVarsSecret -}}
{{- range $variable, $value := include "balsa.settings" . | fromYaml }}
{{- if and $value (regexMatch (include "balsa.tunable" $) $variable) (not (contains "$(" (toString $value))) }}
{{ $variable }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- end -}}
{{- end -}}

{{/* Helm reads numbers as floating point, and would print large ones with an exponent. */}}
{{- define "balsa.text" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ int64 . }}{{ end -}}
{{- end -}}

{{/* The Secrets to mount, by their directory below /etc/balsa. */}}
{{- define "balsa.secrets" -}}
{{- $auth := .Values.auth -}}
{{- $name := include "balsa.name" . -}}
{{- if $auth.rbac.create }}
root: {{ $auth.rbac.existingSecret | default $name | quote }}
{{- end }}
{{- if include "balsa.hasTls" (list . "client") }}
client: {{ include "balsa.tlsSecret" (list . "client") | quote }}
{{- end }}
{{- if $auth.peer.secureTransport }}
peer: {{ include "balsa.tlsSecret" (list . "peer") | quote }}
{{- else if $auth.peer.joinSecret.enabled }}
join: {{ $auth.peer.joinSecret.existingSecret | default (printf "%s-join" $name) | quote }}
{{- end }}
{{- with .Values.backup.identitySecret }}
backup: {{ quote . }}
{{- end }}
{{- with .Values.backup.caSecret }}
backup-ca: {{ quote . }}
{{- end }}
{{- with .Values.encryption.existingSecret }}
encryption: {{ quote . }}
{{- end }}
{{- end -}}
