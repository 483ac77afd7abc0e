# replicaCount, image, auth.rbac, auth.client, auth.peer, persistence, service, pdb, extraEnvVars and the scheduling values are named as
# in Bitnami's chart for etcd.

# The number of members. Changing it restarts no pod.
replicaCount: 3
# How many of them vote; the others are observers. The cluster stores this number when it is founded: to change it later, run
# `balsactl cluster set-voters N`, and set the same number here.
voters: 3
# Priorities by pod name or zone, such as {eu-west-1a: 2, eu-west-1c: 0}; all other pods have 1. The healthy voter with the highest
# one leads, and one with 0 only if no other can.
leaderPriority: {}
# A member that stays away for this long, as after scaling down, is removed. If it returns, it joins anew.
observerTimeout: 10m
# The name of the cluster, by which it recognizes its backups. Default: NAMESPACE/NAME.
initialClusterToken: ""

image:
  registry: ""
  repository: balsa
  # Default: the chart's appVersion.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local
commonLabels: {}

auth:
  # Serves members and clients that have no join secret, as while you add one. Any pod can then read and change all data.
  insecure: false
  rbac:
    # Creates the user root and enables authentication when the cluster is founded. Change the password later with balsactl.
    create: true
    # Default: a random one.
    rootPassword: ""
    existingSecret: ""
    existingSecretPasswordKey: etcd-root-password
  # Certificates come from existingSecret, from cert-manager, or from an authority that the chart creates. Members use renewed
  # ones without a restart.
  client:
    # auto means true, except where the join secret encrypts clients' traffic, and in an insecure cluster without rbac.
    secureTransport: auto
    # Requires a certificate from every client.
    enableAuthentication: false
    existingSecret: ""
    certFilename: tls.crt
    certKeyFilename: tls.key
    caFilename: ca.crt
  peer:
    # Members always verify each other's certificates. Choose this when you install; an upgrade cannot change it.
    secureTransport: true
    # Its certificate must name SERVICE.NAMESPACE.svc.DOMAIN and *.SERVICE.NAMESPACE.svc.DOMAIN, for the headless service.
    existingSecret: ""
    certFilename: tls.crt
    certKeyFilename: tls.key
    caFilename: ca.crt
    # Without certificates, a shared secret authenticates members and encrypts their traffic. Clients need it, too, unless
    # they have certificates, or the cluster is insecure.
    joinSecret:
      enabled: true
      # With the key join-secret, such as from openssl rand -hex 32. Default: a random one.
      existingSecret: ""
  certManager:
    enabled: false
    # An issuer that fills in ca.crt, such as {name: my-ca, kind: ClusterIssuer}. Default: authorities for this cluster alone.
    issuerRef: {}
    duration: 2160h
  # More names for the certificate that clients see.
  extraDnsNames: []

persistence:
  # false: the data end with the pod, and a member that stops leaves the cluster. An upgrade cannot change it.
  enabled: true
  storageClass: ""
  accessModes: [ReadWriteOnce]
  # If you change this or the two above, helm upgrade prints the steps for the existing volumes.
  # kubectl get pvc shows the new capacity once the disks have grown; some storage drivers need a restart of the pod for that.
  size: 10Gi

backup:
  # s3://BUCKET/PREFIX. Alternatively, existingClaim names a ReadWriteMany volume.
  url: ""
  existingClaim: ""
  # For stores other than AWS.
  endpoint: ""
  region: ""
  # A Secret with the certificate of the store's private authority.
  caSecret: ""
  caFilename: ca.crt
  # With AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Not needed if the service account has a role.
  existingSecret: ""
  interval: 24h
  retention: 7
  lag: 10s
  # If all volumes are lost: true restores the newest state, false waits for you.
  restore: false
  # The age public key that encrypts backups, and a Secret whose key "identity" holds the private key for restore.
  recipient: ""
  identitySecret: ""
  # With encryption at rest, backups need either a recipient or this permission to be plain.
  unencrypted: false

# Encryption at rest. To rotate the key, add the new one to the Secret, and name both files.
encryption:
  existingSecret: ""
  keyFilename: key
  previousKeyFilename: ""

# Writes the audit log to standard output.
audit:
  enabled: false
  methods: writes

# With the mode "revision", the retention is a number of revisions.
autoCompactionMode: periodic
autoCompactionRetention: 48h
quotaBackendBytes: 4294967296
logLevel: info
# Every flag of the server has a variable.
extraEnvVars: []
# These two override compaction, quota, logging, backups and auditing, but not the names, URLs and files that the chart sets.
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []

service:
  type: ClusterIP
  ports:
    client: 2379
  annotations: {}
  headless:
    # Default: NAME-peers. An upgrade cannot change it.
    nameOverride: ""

serviceAccount:
  create: true
  name: ""
  annotations: {}

# A default follows your value where the request would otherwise be above the limit.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# soft or hard: whether two members should not, or must not, share a node. Ignored if affinity is set.
podAntiAffinityPreset: soft
affinity: {}
# Default: evenly over zones, as far as possible.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# On SIGTERM, a member hands over leadership and its vote, and completes pending requests.
terminationGracePeriodSeconds: 30

# These meet the "restricted" Pod Security Standard. On OpenShift, set the three IDs to "", which leaves them out.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# A pod is live while its process works, also when it waits for others; it is ready when it can reach a quorum.
startupProbe: {periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3}

# true: restart the pods in an upgrade although one that is not ready puts the quorum at risk.
forceRollout: false

pdb:
  create: true
  maxUnavailable: 1

# Only members may use the peer port.
networkPolicy:
  enabled: true
  # false: only pods of this namespace with the label NAME-client=true may use the client port.
  allowExternal: true
  extraIngress: []

# For the Prometheus operator.
metrics:
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
  prometheusRule:
    enabled: false
    additionalLabels: {}
