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
{{- else if and $values.encryption.existingSecret $values.encryption.keyFilename (or $backup.url $backup.existingClaim) (not (or $backup.recipient $backup.unencrypted)) -}}
{{- fail "backups of encrypted members need a choice: set backup.recipient to a public key of age for encrypted backups, or backup.unencrypted=true for plain backups" -}}
{{- else if and $values.auth.client.enableAuthentication (not (include "balsa.hasTls" (list . "client"))) -}}
{{- fail "auth.client.enableAuthentication needs auth.client.secureTransport" -}}
{{- else if and $values.auth.rbac.create (not $values.auth.peer.secureTransport) (not $values.auth.peer.joinSecret.enabled) -}}
{{- fail "a cluster with users admits no new member without auth.peer.secureTransport or auth.peer.joinSecret.enabled" -}}
{{- else if and (include "balsa.clientsNeedSecret" .) (eq (toString $values.auth.client.secureTransport) "true") -}}
{{- fail "auth.client.secureTransport would serve clients without the join secret: set it to auto and give them the secret, which encrypts their traffic, or set auth.client.enableAuthentication" -}}
{{- else if and (include "balsa.clientsNeedSecret" .) $values.auth.rbac.create (eq (toString $values.auth.client.secureTransport) "false") -}}
{{- fail "auth.client.secureTransport=false would serve clients without the join secret: set it to auto and give them the secret, or set auth.insecure=true until they have it" -}}
{{- else if not (or $values.auth.peer.secureTransport $values.auth.peer.joinSecret.enabled $values.auth.insecure) -}}
{{- fail "any pod could join the cluster: set auth.peer.secureTransport or auth.peer.joinSecret.enabled, or else auth.insecure" -}}
{{- end -}}
{{- include "balsa.validateBitnami" . -}}
{{- include "balsa.validateVariables" . -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "balsa.name" .) -}}
{{- $replicas := int $values.replicaCount -}}
{{- if and $values.persistence.enabled (gt $replicas 0) (lt $replicas (min .spec.replicas $values.voters)) -}}
{{- fail (printf "replicaCount=%d would stop voters that no member can replace: first run `balsactl cluster set-voters %d`, and set %svoters=%d" $replicas $replicas (include "balsa.valuesPrefix" $) $replicas) -}}
{{- end -}}
{{- if ne (contains "https://0.0.0.0:2380" (toJson .spec.template)) $values.auth.peer.secureTransport -}}
{{- fail "an upgrade cannot change auth.peer.secureTransport, because members with and without TLS cannot reach each other" -}}
{{- end -}}
{{- if and (contains "http://0.0.0.0:2379" (toJson .spec.template)) (eq (toString $values.auth.client.secureTransport) "auto") (include "balsa.hasTls" (list $ "client")) -}}
{{- fail (printf "this upgrade would turn on TLS for clients, which now connect without it: set %sauth.client.secureTransport to true and move them to https, or to false" (include "balsa.valuesPrefix" $)) -}}
{{- end -}}
{{- if and (contains "http://0.0.0.0:2379" (toJson .spec.template)) $values.auth.rbac.create (include "balsa.clientsNeedSecret" $) (not $values.forceRollout) -}}
{{- fail (printf "after this upgrade, clients would need the join secret, and they now connect without it: set %[1]sauth.client.secureTransport=false and %[1]sauth.insecure=true, or give them the secret and set %[1]sforceRollout=true for this upgrade" (include "balsa.valuesPrefix" $)) -}}
{{- end -}}
{{- include "balsa.validateImmutable" (list $ .spec) -}}
{{- end -}}
{{- end -}}

{{/*
Kubernetes refuses to change these parts of a StatefulSet, but only after Helm has changed the other objects. Takes (list $ SPEC), with
the spec of the existing StatefulSet.
*/}}
{{- define "balsa.validateImmutable" -}}
{{- $root := first . -}}
{{- $spec := last . -}}
{{- $new := $root.Values.persistence -}}
{{- $prefix := include "balsa.valuesPrefix" $root -}}
{{- $name := include "balsa.name" $root -}}
{{- $kubectl := printf "kubectl -n %s" $root.Release.Namespace -}}
{{- if and $spec.serviceName (ne $spec.serviceName (include "balsa.headless" $root)) -}}
{{- fail (printf "an upgrade cannot rename the Service by which the members know each other: set %sservice.headless.nameOverride=%s" $prefix $spec.serviceName) -}}
{{- else if eq (empty $spec.volumeClaimTemplates) $new.enabled -}}
{{- fail (printf "an upgrade cannot change %spersistence.enabled: install another release, and restore a backup into it" $prefix) -}}
{{- end -}}
{{- range $spec.volumeClaimTemplates -}}
{{- $size := .spec.resources.requests.storage -}}
{{- $growth := subf (include "balsa.quantity" $new.size) (include "balsa.quantity" $size) -}}
{{- $class := ternary (.spec.storageClassName | default "-") "" (hasKey .spec "storageClassName") -}}
{{- $orphan := printf "  %s delete statefulset %s --cascade=orphan" $kubectl $name -}}
{{- $replace := printf "Run this, which stops no pod, and repeat the upgrade with no other change:\n\n%s\n\nThen replace one volume after another, as server/docs/kubernetes.md describes." $orphan -}}
{{- if ne $class (include "balsa.storageClass" $root) -}}
{{- fail (printf "Kubernetes cannot change %spersistence.storageClass of existing volumes from %q. %s" $prefix $class $replace) -}}
{{- else if ne (toJson .spec.accessModes) (toJson $new.accessModes) -}}
{{- fail (printf "Kubernetes cannot change %spersistence.accessModes of existing volumes from %v. %s" $prefix .spec.accessModes $replace) -}}
{{- else if lt $growth 0.0 -}}
{{- fail (printf "Kubernetes cannot lower %spersistence.size of existing volumes from %s. %s" $prefix $size $replace) -}}
{{- else if gt $growth 0.0 -}}
{{- $claims := printf "$(%s get pvc -l app.kubernetes.io/name=%s -o name)" $kubectl $name -}}
{{- $patch := dict "spec" (dict "resources" (dict "requests" (dict "storage" (include "balsa.text" $new.size)))) | toJson -}}
{{- fail (printf "Kubernetes cannot raise %spersistence.size from %s in an upgrade. Run these, which stop no pod, and repeat the upgrade with no other change:\n\n  %s patch %s -p '%s'\n%s\n\nIf the storage class cannot expand volumes, the first command fails: go on, and then replace one volume after another, as server/docs/kubernetes.md describes." $prefix $size $kubectl $claims $patch $orphan) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Values of Bitnami's chart that concern data: an operator who sets them relies on their effect. */}}
{{- define "balsa.validateBitnami" -}}
{{- $values := .Values -}}
{{- $move := "the chart adopts no volume of an etcd; move the data as server/docs/migration.md describes" -}}
{{- $variables := "use extraEnvVars" -}}
{{- range list
  (list "persistence.existingClaim" $values.persistence.existingClaim $move)
  (list "persistence.selector" $values.persistence.selector $move)
  (list "persistence.dataSource" $values.persistence.dataSource $move)
  (list "disasterRecovery.enabled" ($values.disasterRecovery).enabled "set backup.url or backup.existingClaim, and backup.restore")
  (list "startFromSnapshot.enabled" ($values.startFromSnapshot).enabled "restore a snapshot as server/docs/backup.md describes")
  (list "persistentVolumeClaimRetentionPolicy.enabled" ($values.persistentVolumeClaimRetentionPolicy).enabled "volumes are always kept")
  (list "initialClusterState" (eq (toString $values.initialClusterState) "existing") "the pods would found a new cluster")
  (list "statefulset.replicaCount" ($values.statefulset).replicaCount "the name is replicaCount")
  (list "configuration" $values.configuration $variables)
  (list "existingConfigmap" $values.existingConfigmap $variables) -}}
{{- if index . 1 }}{{ fail (printf "%s is not supported: %s" (first .) (last .)) }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* Variables with which the server would exit, or which would be overridden without a word. */}}
{{- define "balsa.validateVariables" -}}
{{- $own := include "balsa.settings" . | fromYaml -}}
{{- $shared := dict -}}
{{- with .Values.extraEnvVarsCM }}{{ $shared = (lookup "v1" "ConfigMap" $.Release.Namespace .).data | default dict }}{{ end -}}
{{- $all := mergeOverwrite (deepCopy $own) $shared -}}
{{- range .Values.extraEnvVars -}}
{{- $_ := set $all .name (ternary "1" (toString (.value | default "")) (hasKey . "valueFrom")) -}}
{{- $own = omit $own .name -}}
{{- end -}}
{{- range $variable, $value := $shared -}}
{{- if and (get $own $variable) (ne (get $own $variable) $value) (not (regexMatch (include "balsa.tunable" $) $variable)) -}}
{{- fail (printf "extraEnvVarsCM sets %s, which the chart sets, too: remove it, or move it to extraEnvVars" $variable) -}}
{{- end -}}
{{- end -}}
{{- $retention := toString $all.ETCD_AUTO_COMPACTION_RETENTION -}}
{{- $unseen := or .Values.extraEnvVarsSecret (and .Values.extraEnvVarsCM (not $shared)) -}}
{{- if and (eq (toString $all.ETCD_AUTO_COMPACTION_MODE) "revision") (not (regexMatch "^[0-9]*$" $retention)) (not $unseen) -}}
{{- fail (printf "compaction by revision needs a number of revisions in autoCompactionRetention, not %s" $retention) -}}
{{- else if and $all.ETCD_ROOT_PASSWORD $all.ETCD_ROOT_PASSWORD_FILE -}}
{{- fail "ETCD_ROOT_PASSWORD collides with auth.rbac: use auth.rbac.existingSecret, or set auth.rbac.create=false" -}}
{{- end -}}
{{- end -}}

{{/*
A rollout restarts the pods from the highest ordinal down, and does not look at those below the current one. Takes (list $ CHECKSUM),
with the checksum of the new pod template.
*/}}
{{- define "balsa.validateRollout" -}}
{{- $root := first . -}}
{{- $name := include "balsa.name" $root -}}
{{- $current := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name -}}
{{- if and $current (not $root.Values.forceRollout) (ne (dig "metadata" "annotations" "pod-checksum" "" $current) (last .)) -}}
{{- $replicas := min $current.spec.replicas $root.Values.replicaCount | int -}}
{{- $down := list -}}
{{- $ignored := list -}}
{{- range $ordinal := until $replicas -}}
{{- $podName := printf "%s-%d" $name $ordinal -}}
{{- $pod := lookup "v1" "Pod" $root.Release.Namespace $podName -}}
{{- $ready := false -}}
{{- range dig "status" "conditions" list $pod }}{{ if and (eq .type "Ready") (eq .status "True") }}{{ $ready = true }}{{ end }}{{ end -}}
{{- if and $ready (not $pod.metadata.deletionTimestamp) }}{{ $ignored = $down }}{{ else }}{{ $down = append $down $podName }}{{ end -}}
{{- end -}}
{{- if and $ignored (ge (len $ignored) (div (sub (min $replicas $root.Values.voters) 1) 2)) -}}
{{- fail (printf "this upgrade would restart pods while %s is not ready, and could lose the quorum: repair that first, or set %sforceRollout=true for this upgrade" (join ", " $ignored) (include "balsa.valuesPrefix" $root)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
