// @ts-check
/**
 * Objects of Kubernetes, which its API server stores as protobuf, as the YAML that kubectl takes.
 *
 *   "k8s\0", then a message: 1 {1 apiVersion, 2 kind}, 2 the object
 */
import { toText } from './bytes.js';
import { fields } from './proto.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{name: string, list: boolean, type: string}} Known */
/** @typedef {string|number|bigint|boolean|Raw|any[]|{[name: string]: any}} Value */

const MAGIC = 'k8s\0';

/** Text that is YAML already. */
class Raw {
  /** @param {string} yaml */
  constructor(yaml) {
    this.yaml = yaml;
  }
}

/**
 * The fields that people use, by type: "number name", [] for a list, then the type unless it is a string or a number. A "*"
 * has its fields in the object around it. A "-" is left out, as by kubectl. Other fields are shown
 * as comments. balsactl reads this table and WITHOUT_ZERO, too: keep one type per line.
 *
 * @type {Record<string, string>}
 */
const TYPES = {
  Meta: '1 name, 2 generateName, 3 namespace, 5 uid, 6 resourceVersion, 7 generation, 8 creationTimestamp time, 9 deletionTimestamp time, 10 deletionGracePeriodSeconds, 11 labels map, 12 annotations map, 13 ownerReferences[] Owner, 14 finalizers[], 17 -',
  Owner: '1 kind, 3 name, 4 uid, 5 apiVersion, 6 controller bool, 7 blockOwnerDeletion bool',
  Selector: '1 matchLabels map, 2 matchExpressions[] Expression',
  Expression: '1 key, 2 operator, 3 values[]',
  Condition: '1 type, 2 status, 3 lastProbeTime time, 4 lastTransitionTime time, 5 reason, 6 message',
  Reference: '1 name',
  OptionalReference: '1 * Reference, 2 optional bool',
  KeyReference: '1 * Reference, 2 key, 3 optional bool',
  Items: '1 * Reference, 2 items[] Item, 3 defaultMode, 4 optional bool',
  Item: '1 key, 2 path, 3 mode',

  Container: '1 name, 2 image, 3 command[], 4 args[], 5 workingDir, 6 ports[] ContainerPort, 7 env[] Env, 8 resources Resources, 9 volumeMounts[] Mount, 10 livenessProbe Probe, 11 readinessProbe Probe, 12 lifecycle Lifecycle, 13 terminationMessagePath, 14 imagePullPolicy, 15 securityContext Security, 16 stdin bool, 17 stdinOnce bool, 18 tty bool, 19 envFrom[] EnvFrom, 20 terminationMessagePolicy, 22 startupProbe Probe, 24 restartPolicy',
  ContainerPort: '1 name, 2 hostPort, 3 containerPort, 4 protocol, 5 hostIP',
  Env: '1 name, 2 value, 3 valueFrom EnvSource',
  EnvSource: '1 fieldRef FieldRef, 2 resourceFieldRef ResourceRef, 3 configMapKeyRef KeyReference, 4 secretKeyRef KeyReference',
  EnvFrom: '1 prefix, 2 configMapRef OptionalReference, 3 secretRef OptionalReference',
  FieldRef: '1 apiVersion, 2 fieldPath',
  ResourceRef: '1 containerName, 2 resource, 3 divisor quantity',
  Resources: '1 limits quantities, 2 requests quantities, 3 claims[] Reference',
  Mount: '1 name, 2 readOnly bool, 3 mountPath, 4 subPath, 5 mountPropagation, 6 subPathExpr, 7 recursiveReadOnly',
  Probe: '1 * Handler, 2 initialDelaySeconds, 3 timeoutSeconds, 4 periodSeconds, 5 successThreshold, 6 failureThreshold, 7 terminationGracePeriodSeconds',
  Handler: '1 exec Exec, 2 httpGet HttpGet, 3 tcpSocket Tcp, 4 grpc Grpc',
  LifecycleHandler: '1 exec Exec, 2 httpGet HttpGet, 3 tcpSocket Tcp, 4 sleep Sleep',
  Lifecycle: '1 postStart LifecycleHandler, 2 preStop LifecycleHandler',
  Exec: '1 command[]',
  HttpGet: '1 path, 2 port port, 3 host, 4 scheme, 5 httpHeaders[] Header',
  Header: '1 name, 2 value',
  Tcp: '1 port port, 2 host',
  Grpc: '1 port, 2 service',
  Sleep: '1 seconds',
  Security: '1 capabilities Capabilities, 2 privileged bool, 4 runAsUser, 5 runAsNonRoot bool, 6 readOnlyRootFilesystem bool, 7 allowPrivilegeEscalation bool, 8 runAsGroup, 9 procMount, 11 seccompProfile Seccomp',
  Capabilities: '1 add[], 2 drop[]',
  Seccomp: '1 type, 2 localhostProfile',

  PodSpec: '1 volumes[] Volume, 2 containers[] Container, 3 restartPolicy, 4 terminationGracePeriodSeconds, 5 activeDeadlineSeconds, 6 dnsPolicy, 7 nodeSelector map, 8 serviceAccountName, 9 serviceAccount, 10 nodeName, 11 hostNetwork bool, 12 hostPID bool, 13 hostIPC bool, 14 securityContext PodSecurity, 15 imagePullSecrets[] Reference, 16 hostname, 17 subdomain, 18 affinity Affinity, 19 schedulerName, 20 initContainers[] Container, 21 automountServiceAccountToken bool, 22 tolerations[] Toleration, 23 hostAliases[] HostAlias, 24 priorityClassName, 25 priority, 27 shareProcessNamespace bool, 29 runtimeClassName, 30 enableServiceLinks bool, 31 preemptionPolicy, 33 topologySpreadConstraints[] Spread',
  PodSecurity: '2 runAsUser, 3 runAsNonRoot bool, 4 supplementalGroups[], 5 fsGroup, 6 runAsGroup, 9 fsGroupChangePolicy, 10 seccompProfile Seccomp',
  Toleration: '1 key, 2 operator, 3 value, 4 effect, 5 tolerationSeconds',
  HostAlias: '1 ip, 2 hostnames[]',
  Spread: '1 maxSkew, 2 topologyKey, 3 whenUnsatisfiable, 4 labelSelector Selector, 5 minDomains',
  Affinity: '1 nodeAffinity NodeAffinity, 2 podAffinity PodAffinity, 3 podAntiAffinity PodAffinity',
  NodeAffinity: '1 requiredDuringSchedulingIgnoredDuringExecution NodeSelector, 2 preferredDuringSchedulingIgnoredDuringExecution[] NodePreference',
  NodeSelector: '1 nodeSelectorTerms[] NodeTerm',
  NodeTerm: '1 matchExpressions[] Expression, 2 matchFields[] Expression',
  NodePreference: '1 weight, 2 preference NodeTerm',
  PodAffinity: '1 requiredDuringSchedulingIgnoredDuringExecution[] PodTerm, 2 preferredDuringSchedulingIgnoredDuringExecution[] PodPreference',
  PodTerm: '1 labelSelector Selector, 2 namespaces[], 3 topologyKey, 4 namespaceSelector Selector',
  PodPreference: '1 weight, 2 podAffinityTerm PodTerm',
  Volume: '1 name, 2 * VolumeSource',
  VolumeSource: '1 hostPath HostPath, 2 emptyDir EmptyDir, 6 secret SecretVolume, 10 persistentVolumeClaim Claim, 16 downwardAPI Downward, 19 configMap Items, 26 projected Projected',
  HostPath: '1 path, 2 type',
  EmptyDir: '1 medium, 2 sizeLimit quantity',
  SecretVolume: '1 secretName, 2 items[] Item, 3 defaultMode, 4 optional bool',
  Claim: '1 claimName, 2 readOnly bool',
  Downward: '1 items[] DownwardItem, 2 defaultMode',
  DownwardItem: '1 path, 2 fieldRef FieldRef, 3 resourceFieldRef ResourceRef, 4 mode',
  Projected: '1 sources[] Projection, 2 defaultMode',
  Projection: '1 secret Items, 2 downwardAPI Downward, 3 configMap Items, 4 serviceAccountToken TokenProjection',
  TokenProjection: '1 audience, 2 expirationSeconds, 3 path',
  PodStatus: '1 phase, 2 conditions[] Condition, 3 message, 4 reason, 5 hostIP, 6 podIP, 7 startTime time, 8 containerStatuses[] ContainerStatus, 9 qosClass, 10 initContainerStatuses[] ContainerStatus, 11 nominatedNodeName, 12 podIPs[] IP, 16 hostIPs[] IP',
  IP: '1 ip',
  ContainerStatus: '1 name, 2 state ContainerState, 3 lastState ContainerState, 4 ready bool, 5 restartCount, 6 image, 7 imageID, 8 containerID, 9 started bool',
  ContainerState: '1 waiting Waiting, 2 running Running, 3 terminated Terminated',
  Waiting: '1 reason, 2 message',
  Running: '1 startedAt time',
  Terminated: '1 exitCode, 2 signal, 3 reason, 4 message, 5 startedAt time, 6 finishedAt time, 7 containerID',

  Template: '1 metadata Meta, 2 spec PodSpec',
  Strategy: '1 type, 2 rollingUpdate Rolling',
  Rolling: '1 maxUnavailable port, 2 maxSurge port',
  DeploymentSpec: '1 replicas, 2 selector Selector, 3 template Template, 4 strategy Strategy, 5 minReadySeconds, 6 revisionHistoryLimit, 7 paused bool, 9 progressDeadlineSeconds',
  DeploymentStatus: '1 observedGeneration, 2 replicas, 3 updatedReplicas, 4 availableReplicas, 5 unavailableReplicas, 6 conditions[] DeploymentCondition, 7 readyReplicas, 8 collisionCount',
  DeploymentCondition: '1 type, 2 status, 4 reason, 5 message, 6 lastUpdateTime time, 7 lastTransitionTime time',
  ReplicaSetSpec: '1 replicas, 2 selector Selector, 3 template Template, 4 minReadySeconds',
  DaemonSetSpec: '1 selector Selector, 2 template Template, 3 updateStrategy Strategy, 4 minReadySeconds, 6 revisionHistoryLimit',
  StatefulSetSpec: '1 replicas, 2 selector Selector, 3 template Template, 5 serviceName, 6 podManagementPolicy, 8 revisionHistoryLimit, 9 minReadySeconds',
  JobSpec: '1 parallelism, 2 completions, 3 activeDeadlineSeconds, 4 selector Selector, 5 manualSelector bool, 6 template Template, 7 backoffLimit, 8 ttlSecondsAfterFinished, 9 completionMode, 10 suspend bool',
  CronJobSpec: '1 schedule, 2 startingDeadlineSeconds, 3 concurrencyPolicy, 4 suspend bool, 5 jobTemplate JobTemplate, 6 successfulJobsHistoryLimit, 7 failedJobsHistoryLimit, 8 timeZone',
  JobTemplate: '1 metadata Meta, 2 spec JobSpec',
  ServiceSpec: '1 ports[] ServicePort, 2 selector map, 3 clusterIP, 4 type, 5 externalIPs[], 7 sessionAffinity, 8 loadBalancerIP, 9 loadBalancerSourceRanges[], 10 externalName, 11 externalTrafficPolicy, 13 publishNotReadyAddresses bool, 17 ipFamilyPolicy, 18 clusterIPs[], 19 ipFamilies[], 22 internalTrafficPolicy',
  ServicePort: '1 name, 2 protocol, 3 port, 4 targetPort port, 5 nodePort, 6 appProtocol',
  LeaseSpec: '1 holderIdentity, 2 leaseDurationSeconds, 3 acquireTime time, 4 renewTime time, 5 leaseTransitions',
  Rule: '1 verbs[], 2 apiGroups[], 3 resources[], 4 resourceNames[], 5 nonResourceURLs[]',
  Subject: '1 kind, 2 apiGroup, 3 name, 4 namespace',
  RoleRef: '1 apiGroup, 2 kind, 3 name',
  NamespaceSpec: '1 finalizers[]',
  Phase: '1 phase',

  // By kind, the fields beside the metadata.
  ConfigMap: '2 data map, 3 binaryData base64, 4 immutable bool',
  Secret: '2 data base64, 3 type, 5 immutable bool',
  ServiceAccount: '2 secrets[] Secrets, 3 imagePullSecrets[] Reference, 4 automountServiceAccountToken bool',
  Secrets: '1 kind, 2 namespace, 3 name',
  Namespace: '2 spec NamespaceSpec, 3 status Phase',
  Pod: '2 spec PodSpec, 3 status PodStatus',
  Deployment: '2 spec DeploymentSpec, 3 status DeploymentStatus',
  ReplicaSet: '2 spec ReplicaSetSpec',
  DaemonSet: '2 spec DaemonSetSpec',
  StatefulSet: '2 spec StatefulSetSpec',
  Job: '2 spec JobSpec',
  CronJob: '2 spec CronJobSpec',
  Service: '2 spec ServiceSpec',
  Lease: '2 spec LeaseSpec',
  Role: '2 rules[] Rule',
  ClusterRole: '2 rules[] Rule',
  RoleBinding: '2 subjects[] Subject, 3 roleRef RoleRef',
  ClusterRoleBinding: '2 subjects[] Subject, 3 roleRef RoleRef',
};

/** Stored even if they are not set: a zero means the default. */
const WITHOUT_ZERO = new Set(['hostNetwork', 'hostPID', 'hostIPC', 'stdin', 'stdinOnce', 'tty', 'readOnly', 'hostPort', 'nodePort', 'minReadySeconds', 'paused',
  'generation', 'publishNotReadyAddresses', 'signal', 'initialDelaySeconds']);

/** @param {string} type @returns {Map<number, Known>} */
const known = type => new Map((TYPES[type] || '').split(', ').filter(text => text).map(text => {
  const [number, name, of = ''] = text.split(' ');
  return [Number(number), { name: name.replace('[]', ''), list: name.endsWith('[]'), type: of }];
}));

/** @param {Bytes} message @param {number} number */
const field = (message, number) => fields(message)?.find(each => each.number === number)?.value;

/** @param {Bytes} bytes */
const text = bytes => toText(bytes) ?? new Raw(`!!binary ${btoa(bytes)}`);

/** @param {Bytes[]} pairs @param {(value: Bytes) => Value} read @returns {Value} */
const map = (pairs, read) => Object.fromEntries(pairs.map(pair => [toText(String(field(pair, 1) ?? '')) || '', read(String(field(pair, 2) ?? ''))]));

/**
 * A number, or a text such as 25%.
 *
 * @param {Bytes} bytes
 */
const numberOrText = bytes => (field(bytes, 1) === 1n ? text(String(field(bytes, 3) ?? '')) : field(bytes, 2) ?? 0);

/** @param {Bytes} bytes */
const time = bytes => {
  const seconds = field(bytes, 1);
  return typeof seconds === 'bigint' ? new Date(Number(seconds) * 1000).toISOString().replace('.000', '') : '';
};

/** @param {Bytes|bigint} value @param {string} type @returns {Value} */
function read(value, type) {
  if (typeof value === 'bigint') return type === 'bool' ? value !== 0n : value;
  if (type === 'time') return time(value);
  if (type === 'quantity') return text(String(field(value, 1) ?? ''));
  if (type === 'port') return numberOrText(value);
  return type ? object(value, type) : text(value);
}

/** @param {Bytes} message @param {string} type @returns {{[name: string]: Value}} */
function object(message, type) {
  const shape = known(type);
  /** @type {{[name: string]: Value}} */
  const found = {};
  /** @type {Map<number, (Bytes|bigint)[]>} */
  const grouped = new Map();
  for (const { number, value } of fields(message) || []) grouped.set(number, [...(grouped.get(number) || []), value]);
  for (const [number, values] of grouped) {
    const { name, list, type: inside } = shape.get(number) || { name: '', list: false, type: '' };
    const last = values[values.length - 1];
    if (!name) found['# field ' + number] = typeof last === 'bigint' ? last : last.length + ' bytes';
    else if (name === '-') continue;
    else if (name === '*') Object.assign(found, object(String(last), inside));
    else if (list) found[name] = values.map(each => read(each, inside));
    else if (inside === 'map') found[name] = map(values.map(String), text);
    else if (inside === 'quantities') found[name] = map(values.map(String), each => read(each, 'quantity'));
    else if (inside === 'base64') found[name] = map(values.map(String), btoa);
    else {
      const value = read(last, inside);
      if (value !== '' && !(WITHOUT_ZERO.has(name) && (value === 0n || value === false))) found[name] = value;
    }
  }
  return found;
}

/** What YAML would read as something else than a text. */
const NOT_TEXT = /^(true|false|yes|no|on|off|y|n|null|~|[-+.]?\d[\d_:]*|0[xo].*|\d{4}-\d\d?-\d\d?.*|[-+]?\.(inf|nan))$/i;

/** @param {string} value */
function line(value) {
  const isPlain = /^[\w./][\w ./:@+=,()-]*$/.test(value) && !/: |[: ]$/.test(value) && !NOT_TEXT.test(value) && Number.isNaN(Number(value));
  return isPlain ? value : JSON.stringify(value).replace(/[\x7f-\x9f\u2028\u2029\ufeff]/g, char => '\\u' + char.charCodeAt(0).toString(16).padStart(4, '0'));
}

/** @param {string} value @param {string} indent */
function scalar(value, indent) {
  const isBlock = /^\S.*\n/.test(value) && !/\n\n$|[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\ufeff]/.test(value);
  if (isBlock) return (value.endsWith('\n') ? '|' : '|-') + value.replace(/\n$/, '').split('\n').map(line => '\n' + (line && indent + line)).join('');
  return line(value);
}

/** @param {Value} value @param {string} indent @returns {string} what stands behind "name:" or "-" */
function yaml(value, indent) {
  if (value instanceof Raw) return ' ' + value.yaml;
  if (typeof value === 'string') return ' ' + scalar(value, indent);
  if (typeof value !== 'object') return ' ' + value;
  if (Array.isArray(value)) return value.map(each => '\n' + indent + '-' + yaml(each, indent + '  ').replace(/^\n\s+/, ' ')).join('') || ' []';
  return Object.entries(value).map(([name, each]) =>
    '\n' + indent + (name.startsWith('# ') ? name : line(name)) + ':' + yaml(each, Array.isArray(each) ? indent : indent + '  ')).join('') || ' {}';
}

/**
 * The kind of an object and its YAML; null if the bytes are none.
 *
 * @param {Bytes} bytes
 */
export function kubernetes(bytes) {
  if (!bytes.startsWith(MAGIC)) return null;
  const envelope = bytes.slice(MAGIC.length);
  const type = field(envelope, 1);
  const content = field(envelope, 2);
  if (typeof type !== 'string' || typeof content !== 'string' || !fields(content)) return null;
  const [apiVersion, kind] = [1, 2].map(number => toText(String(field(type, number) ?? '')) || '');
  const metadata = object(String(field(content, 1) ?? ''), 'Meta');
  const { '# field 1': _, ...rest } = object(content, TYPES[kind] ? kind : '');
  return { kind, text: yaml({ apiVersion, kind, metadata, ...rest }, '').slice(1) + '\n' };
}
