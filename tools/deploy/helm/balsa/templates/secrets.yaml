{{- /* Generated values survive an upgrade through lookup. The root password also outlives the release, as the volumes do. */ -}}
{{- $name := include "balsa.name" . -}}
{{- $auth := .Values.auth -}}
{{- if and $auth.rbac.create (not $auth.rbac.existingSecret) }}
{{- $key := $auth.rbac.existingSecretPasswordKey }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace $name | dig "data" $key "" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "balsa.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{ $key }}: {{ $auth.rbac.rootPassword | b64enc | default $stored | default (randAlphaNum 24 | b64enc) | quote }}
{{- end }}
{{- if and (not $auth.peer.secureTransport) $auth.peer.joinSecret.enabled (not $auth.peer.joinSecret.existingSecret) }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (printf "%s-join" $name) | dig "data" "join-secret" "" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-join
  labels: {{- include "balsa.labels" . | nindent 4 }}
data:
  join-secret: {{ $stored | default (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
{{- /* Clients and peers have separate authorities, so that no client's certificate makes a member. */ -}}
{{- range $kind := list "client" "peer" }}
{{- $tls := get $auth $kind }}
{{- if and (include "balsa.hasTls" (list $ $kind)) (not $tls.existingSecret) (not $auth.certManager.enabled) }}
{{- $authorityName := printf "%s-%s-ca" $name $kind }}
{{- $secretName := include "balsa.tlsSecret" (list $ $kind) }}
{{- $names := include "balsa.dnsNames" (list $ $kind) }}
{{- $storedAuthority := (lookup "v1" "Secret" $.Release.Namespace $authorityName).data }}
{{- $authority := "" }}
{{- if $storedAuthority }}
{{- $authority = buildCustomCert (get $storedAuthority "tls.crt") (get $storedAuthority "tls.key") }}
{{- else }}
{{- $authority = genCA $authorityName 7300 }}
{{- end }}
{{- $issuedFor := print $authority.Cert $names $tls.certFilename $tls.certKeyFilename $tls.caFilename | sha256sum }}
{{- $stored := lookup "v1" "Secret" $.Release.Namespace $secretName }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $authorityName }}
  labels: {{- include "balsa.labels" $ | nindent 4 }}
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secretName }}
  labels: {{- include "balsa.labels" $ | nindent 4 }}
  annotations: {issued-for: {{ quote $issuedFor }}}
data:
  {{- if eq (dig "metadata" "annotations" "issued-for" "" $stored) $issuedFor }}
  {{- toYaml $stored.data | nindent 2 }}
  {{- else }}
  {{- $certificate := genSignedCert (printf "%s-%s" $name $kind) (list) (fromJsonArray $names) 3650 $authority }}
  {{ $tls.caFilename }}: {{ b64enc $authority.Cert }}
  {{ $tls.certFilename }}: {{ b64enc $certificate.Cert }}
  {{ $tls.certKeyFilename }}: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
{{- end }}
