{{- $name := include "balsa.name" . -}}
{{- $manager := .Values.auth.certManager -}}
{{- range $kind := list "client" "peer" }}
{{- $tls := get $.Values.auth $kind }}
{{- if and $manager.enabled (include "balsa.hasTls" (list $ $kind)) (not $tls.existingSecret) }}
{{- $authority := printf "%s-%s-ca" $name $kind }}
{{- if not $manager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-{{ $kind }}-root
  labels: {{- include "balsa.labels" $ | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $authority }}
  labels: {{- include "balsa.labels" $ | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $authority }}
  secretName: {{ $authority }}
  duration: 87600h
  # A renewed authority keeps its key, so that old and new certificates accept each other.
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-{{ $kind }}-root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $authority }}
  labels: {{- include "balsa.labels" $ | nindent 4 }}
spec:
  ca: {secretName: {{ $authority }}}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $kind }}
  labels: {{- include "balsa.labels" $ | nindent 4 }}
spec:
  commonName: {{ $name }}-{{ $kind }}
  secretName: {{ include "balsa.tlsSecret" (list $ $kind) }}
  dnsNames: {{ include "balsa.dnsNames" (list $ $kind) }}
  usages: [digital signature, server auth, client auth]
  duration: {{ $manager.duration }}
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  issuerRef: {{ $manager.issuerRef | default (dict "name" $authority) | toJson }}
{{- end }}
{{- end }}
