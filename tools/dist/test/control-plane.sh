# Sourced by the Kubernetes test: a cluster of one node, with a real control plane, kubelet, containerd and CoreDNS. Its network has no
# route out, and no kube-proxy: pods are reached by their names in the headless service.
node=10.99.0.254
export KUBECONFIG="$room/kubeconfig" CONTAINERD_ADDRESS=/run/containerd/containerd.sock CONTAINERD_NAMESPACE=k8s.io
export HOME="$room/home"

daemon() { # command argument...
  "$@" >"$room/$1.log" 2>&1 &
}

# Hides the host's directories and kernel settings that the kubelet and containerd would change.
isolate() {
  for directory in /run /var/log /var/lib; do
    mount -t tmpfs none "$directory"
  done
  for setting in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys \
    kernel/keys/root_maxbytes; do
    [ -e "/proc/sys/$setting" ] || continue
    cat "/proc/sys/$setting" >"/run/${setting##*/}"
    mount --bind "/run/${setting##*/}" "/proc/sys/$setting"
  done
  echo "nameserver $node" >/run/resolv.conf
  mount --bind /run/resolv.conf /etc/resolv.conf
  mount --make-rshared /
  ip link add cni0 address 02:00:00:00:00:01 type bridge
  ip addr add "$node/24" dev cni0
  ip link set cni0 up
  unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
}

start_control_plane() {
  openssl genrsa -out "$room/accounts.key" 2048 2>/dev/null
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >"$room/tokens"
  cat >"$KUBECONFIG" <<END
{apiVersion: v1, kind: Config, current-context: test, users: [{name: admin, user: {token: "$token"}}],
 clusters: [{name: test, cluster: {server: "https://$node:6443", certificate-authority: "$room/pki/apiserver.crt"}}],
 contexts: [{name: test, context: {cluster: test, user: admin}}]}
END
  sed -i '1i ---' "$KUBECONFIG" # YAML, not JSON
  daemon etcd --data-dir /run/etcd
  daemon kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$node --cert-dir="$room/pki" \
    --token-auth-file="$room/tokens" --service-cluster-ip-range=10.98.0.0/24 --service-account-issuer=test \
    --service-account-key-file="$room/accounts.key" --service-account-signing-key-file="$room/accounts.key" \
    --kubelet-preferred-address-types=InternalIP
  await "the API server" kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
  daemon kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
  cat >"$room/Corefile" <<END
cluster.local {
  bind $node
  kubernetes {
    kubeconfig $KUBECONFIG test
  }
  cache 30
}
END
  daemon coredns -conf "$room/Corefile"
}

start_node() {
  mkdir -p "$room/cni"
  cat >"$room/cni/pods.conflist" <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0",
  "ipam": {"type": "host-local", "subnet": "10.99.0.0/24", "gateway": "$node"}}]}
END
  # Containers stay in the control groups of this process, and so have no resource limits of their own.
  cat >"$room/containerd.toml" <<END
version = 2
root = "$room/containerd"
[plugins."io.containerd.internal.v1.opt"]
  path = "$room/opt"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "pause:1"
  disable_cgroup = true
  disable_apparmor = true
  restrict_oom_score_adj = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$room/cni"}
END
  cat >"$room/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$CONTAINERD_ADDRESS
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$node]
clusterDomain: cluster.local
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
failCgroupV1: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
volumePluginDir: $room/volume-plugins
syncFrequency: 5s
END
  daemon containerd --config "$room/containerd.toml"
  await "containerd" ctr version
  daemon kubelet --config "$room/kubelet.yaml" --kubeconfig "$KUBECONFIG" --hostname-override node --node-ip $node
  kubelet=$!
  await "the node" kubectl wait --for=condition=Ready node/node --timeout=60s
}

# Creates empty volumes. None is used twice, so a pod whose claim is deleted gets a new disk.
create_volumes() { # count
  for volume in $(seq "$1"); do
    mkdir -p "$room/volumes/$volume"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$volume}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  local: {path: "$room/volumes/$volume"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
  done | kubectl create -f - >/dev/null
}

# Imports layers, the lowest first, in the format of `docker save`.
import_image() { # tag config layer...
  reference=$1 config=$2
  shift 2
  digests=$(cd "$room/layers" && sha256sum "$@" | sed 's/\([0-9a-f]*\).*/"sha256:\1"/' | paste -s -d ,)
  echo "{\"architecture\": \"$architecture\", \"os\": \"linux\", \"config\": $config,
    \"rootfs\": {\"type\": \"layers\", \"diff_ids\": [$digests]}}" >"$room/layers/config.json"
  echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"$reference\"], \"Layers\": [$(printf '"%s"\n' "$@" | paste -s -d ,)]}]" \
    >"$room/layers/manifest.json"
  tar -C "$room/layers" -cf - manifest.json config.json "$@" | ctr images import - >/dev/null
}

# Makes a loopback port of the node available on the loopback interface of every pod.
forward_into_pods() { # port
  daemon socat "UNIX-LISTEN:/run/forward-$1,fork" "TCP:127.0.0.1:$1"
  while sleep 0.5; do
    for network in /run/netns/cni-*; do
      marker=/run/forwarded-${network##*/}
      if [ ! -e "$marker" ] && nsenter --net="$network" ip link set lo up 2>/dev/null; then
        : >"$marker"
        nsenter --net="$network" socat "TCP-LISTEN:$1,bind=127.0.0.1,fork" "UNIX-CONNECT:/run/forward-$1" 2>/dev/null &
      fi
    done
  done &
}

# runc removes the control groups of a container when it is deleted, but not when the namespaces end.
delete_containers() {
  [ -z "${kubelet:-}" ] || kill -9 "$kubelet"
  for container in $(ls /run/containerd/runc/k8s.io 2>/dev/null); do
    runc --root /run/containerd/runc/k8s.io delete --force "$container" 2>/dev/null || true
  done
}
