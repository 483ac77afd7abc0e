{{/* Short enough for the suffixes of other objects, and for the revision label of a StatefulSet's pods. */}}
{{- define "balsa.name" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 48 | trimSuffix "-" -}}
{{- end -}}

{{- define "balsa.headless" -}}
{{- .Values.service.headless.nameOverride | default (printf "%s-peers" (include "balsa.name" .)) -}}
{{- end -}}

{{/* A StatefulSet's selector is immutable, so it stays this one label, which the plain manifest has always had. */}}
{{- define "balsa.selector" -}}
app.kubernetes.io/name: {{ include "balsa.name" . | quote }}
{{- end -}}

{{- define "balsa.labels" -}}
{{ include "balsa.selector" . }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- with omit .Values.commonLabels "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "balsa.image" -}}
{{- $image := .Values.image -}}
{{- with (.Values.global).imageRegistry | default $image.registry }}{{ . }}/{{ end }}{{ $image.repository }}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end -}}
{{- end -}}

{{- define "balsa.scheme" -}}
{{- ternary "https" "http" .secureTransport -}}
{{- end -}}

{{/* The name of the Secret with the certificate; takes (list $ "client") or (list $ "peer"). */}}
{{- define "balsa.tlsSecret" -}}
{{- $root := first . -}}
{{- (get $root.Values.auth (last .)).existingSecret | default (printf "%s-%s-tls" (include "balsa.name" $root) (last .)) -}}
{{- end -}}

{{/* The names in a certificate, as a JSON array; takes the same. The wildcard makes it independent of replicaCount. */}}
{{- define "balsa.dnsNames" -}}
{{- $root := first . -}}
{{- $namespace := $root.Release.Namespace -}}
{{- $headless := printf "%s.%s.svc.%s" (include "balsa.headless" $root) $namespace $root.Values.clusterDomain -}}
{{- $names := list $headless (printf "*.%s" $headless) -}}
{{- if eq (last .) "client" -}}
{{- $name := include "balsa.name" $root -}}
{{- $service := printf "%s.%s.svc" $name $namespace -}}
{{- $short := list "localhost" $name (printf "%s.%s" $name $namespace) $service (printf "%s.%s" $service $root.Values.clusterDomain) -}}
{{- $names = concat $names $short $root.Values.auth.extraDnsNames -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{/* The job in Prometheus; the alert rules and the dashboard look for "balsa" in it. */}}
{{- define "balsa.job" -}}
balsa/{{ .Release.Namespace }}/{{ include "balsa.name" . }}
{{- end -}}

{{/* Refuses values that would lose the quorum or cannot work. */}}
{{- define "balsa.validate" -}}
{{- $values := .Values -}}
{{- $backup := $values.backup -}}
{{- if and $backup.url $backup.existingClaim -}}
{{- fail "backup.url and backup.existingClaim are two places for backups: set one of them" -}}
{{- else if and $backup.restore (not (or $backup.url $backup.existingClaim)) -}}
{{- fail "backup.restore needs backups: set backup.url or backup.existingClaim" -}}
{{- else if and $backup.restore $backup.recipient (not $backup.identitySecret) -}}
{{- fail "backup.restore cannot read encrypted backups without backup.identitySecret" -}}
{{- else if and $values.auth.client.enableAuthentication (not $values.auth.client.secureTransport) -}}
{{- fail "auth.client.enableAuthentication needs auth.client.secureTransport" -}}
{{- else if and $values.auth.rbac.create (not $values.auth.peer.secureTransport) (not $values.auth.peer.joinSecret.enabled) -}}
{{- fail "a cluster with users admits no new member without auth.peer.secureTransport or auth.peer.joinSecret.enabled" -}}
{{- end -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "balsa.name" .) -}}
{{- $replicas := int $values.replicaCount -}}
{{- if and $values.persistence.enabled (gt $replicas 0) (lt $replicas (min .spec.replicas $values.voters)) -}}
{{- fail (printf "replicaCount=%d would stop voters that no member can replace: first run `balsactl cluster set-voters %d`, and set voters=%d" $replicas $replicas $replicas) -}}
{{- end -}}
{{- if ne (contains "https://0.0.0.0:2380" (toJson .spec.template)) $values.auth.peer.secureTransport -}}
{{- fail "an upgrade cannot change auth.peer.secureTransport, because members with and without TLS cannot reach each other" -}}
{{- end -}}
{{- end -}}
{{- end -}}
