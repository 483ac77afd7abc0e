{{/* Short enough for the suffixes of other objects, and for the revision label of a StatefulSet's pods. */}}
{{- define "balsa.name" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 48 | trimSuffix "-" -}}
{{- end -}}

{{/* What precedes the names of values in the parent chart, such as "etcd."; nothing if this chart is no dependency. */}}
{{- define "balsa.valuesPrefix" -}}
{{- range regexFindAll "/charts/[^/]+" .Template.BasePath -1 }}{{ base . }}.{{ end -}}
{{- end -}}

{{- define "balsa.storageClass" -}}
{{- .Values.persistence.storageClass | default (.Values.global).defaultStorageClass | default (.Values.global).storageClass | default "" -}}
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

{{/* Not empty if a port has a certificate; takes (list $ "client") or (list $ "peer"). */}}
{{- define "balsa.hasTls" -}}
{{- $auth := (first .).Values.auth -}}
{{- $tls := get $auth (last .) -}}
{{- if include "balsa.clientsNeedSecret" (first .) }}
{{- else if kindIs "bool" $tls.secureTransport }}{{ if $tls.secureTransport }}true{{ end }}
{{- else if or $auth.rbac.create $tls.enableAuthentication (and $auth.peer.secureTransport (not $auth.insecure)) }}true{{ end -}}
{{- end -}}

{{/* Not empty if the join secret protects the client port. */}}
{{- define "balsa.clientsNeedSecret" -}}
{{- $auth := .Values.auth -}}
{{- if and $auth.peer.joinSecret.enabled (not (or $auth.peer.secureTransport $auth.client.enableAuthentication $auth.insecure)) }}true{{ end -}}
{{- end -}}

{{- define "balsa.clientScheme" -}}
{{- if or (include "balsa.clientsNeedSecret" .) (include "balsa.hasTls" (list . "client")) }}https{{ else }}http{{ end -}}
{{- end -}}

{{/* The name of the Secret with the certificate; takes (list $ "client") or (list $ "peer"). */}}
{{- define "balsa.tlsSecret" -}}
{{- $root := first . -}}
{{- (get $root.Values.auth (last .)).existingSecret | default (printf "%s-%s-tls" (include "balsa.name" $root) (last .)) -}}
{{- end -}}

{{/* The names in a certificate, as a JSON array; takes the same, and optionally a namespace. The wildcard makes it independent of replicaCount. */}}
{{- define "balsa.dnsNames" -}}
{{- $root := first . -}}
{{- $namespace := slice . 2 | first | default $root.Release.Namespace -}}
{{- $headless := printf "%s.%s.svc.%s" (include "balsa.headless" $root) $namespace $root.Values.clusterDomain -}}
{{- $names := list $headless (printf "*.%s" $headless) -}}
{{- if eq (index . 1) "client" -}}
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

{{/* A Kubernetes quantity, such as 512Mi or 250m, as a number. */}}
{{- define "balsa.quantity" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- $factors := dict "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- mulf (trimSuffix $unit (toString .)) (get $factors $unit | default 1) -}}
{{- end -}}

{{/* Kubernetes rejects a request above its limit. Where one of the two is the default of values.yaml, it follows the other. */}}
{{- define "balsa.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- range $kind, $default := dict "cpu" "500m" "memory" "1Gi" -}}
{{- $request := get ($resources.requests | default dict) $kind -}}
{{- $limit := get ($resources.limits | default dict) $kind -}}
{{- if and $request $limit (gt (include "balsa.quantity" $request | float64) (include "balsa.quantity" $limit | float64)) -}}
{{- if eq (toString $request) $default -}}
{{- $_ := set $resources.requests $kind $limit -}}
{{- else if and (eq $kind "memory") (eq (toString $limit) $default) -}}
{{- $_ := set $resources.limits $kind $request -}}
{{- else -}}
{{- fail (printf "resources.requests.%s is above resources.limits.%s" $kind $kind) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}
