# Runs the README's commands on three machines, and prints what each caller gets. It takes the checkout, and must run in network, mount
# and process namespaces of its own.
set -eu
balsa=$1/server/bin/balsa
PATH=$1/tools/bin:$PATH
join="--balsa-join 10.0.0.1,10.0.0.2,10.0.0.3"
patient="--dial-timeout 60s --command-timeout 60s"
quick="--dial-timeout 2s --command-timeout 2s"

mount -t tmpfs run /run
ip link set lo up
ip link add br0 type bridge
ip addr add 10.0.0.9/24 dev br0
ip link set br0 up
for m in 1 2 3; do
  ip netns add m$m
  ip link add veth$m type veth peer name eth0 netns m$m
  ip link set veth$m master br0 up
  ip -n m$m addr add 10.0.0.$m/24 dev eth0
  ip -n m$m link set eth0 up
  ip -n m$m link set lo up
done

await() { # words file
  until grep -qs "$1" "$2"; do sleep 0.2; done
}
try() { # label command...
  label=$1
  shift
  if "$@" >answer 2>&1; then result=served; else result=refused; fi
  echo "$label: $result $(tr '\n' ' ' <answer)"
}

try "no protection" ip netns exec m1 "$balsa" $join --data-dir open
[ ! -e open ] || echo "the refused member has left files"

tcpdump -i br0 --immediate-mode -U -w - >capture 2>tcpdump.log &
await listening tcpdump.log
(umask 077; openssl rand -hex 32 >secret)
openssl rand -hex 32 >other
for m in 1 2 3; do
  ip netns exec m$m "$balsa" $join --balsa-join-secret-file secret --name m$m >m$m.log 2>&1 &
done
for m in 1 2 3; do
  await "ready to serve client requests" m$m.log
done

try "the secret" balsactl $patient --endpoints 10.0.0.1:2379 --secret-file secret put greeting stored-value
try "the gateway" balsactl $patient --endpoints 10.0.0.1:2379 --secret-file secret history greeting
certificates=$(balsautl certificates --secret-file secret certs)
try "etcdctl" etcdctl $patient --endpoints https://10.0.0.2:2379 $certificates get greeting
try "loopback" ip netns exec m3 balsactl $patient --secret-file secret get greeting
nobody="ip netns exec m3 setpriv --reuid 65534 --regid 65534 --clear-groups"
try "another user" $nobody etcdctl $quick get greeting
try "another user's browser" $nobody curl -sS http://127.0.0.1:2379/
try "another user reads the file" $nobody cat secret
try "probe" $nobody curl -fsS http://127.0.0.1:2379/readyz

try "no secret" etcdctl $quick --endpoints 10.0.0.1:2379 get "" --from-key
try "another secret" balsactl $quick --endpoints 10.0.0.1:2379 --secret-file other get greeting
foreign=$(balsautl certificates --secret-file other foreign)
try "client port, own certificate" curl -fsS $certificates https://10.0.0.1:2379/version
try "peer port, own certificate" curl -fsS $certificates https://10.0.0.1:2380/version
for port in 2379 2380; do
  try "$port, plain" curl -fsS -H "X-Marker: plain-marker" http://10.0.0.1:$port/version
  try "$port, no certificate" curl -fsSk https://10.0.0.1:$port/version
  try "$port, foreign certificate" curl -fsSk $foreign https://10.0.0.1:$port/version
done

await plain-marker capture
echo "captured values: $(grep -ac -e stored-value -e greeting capture || true)"
echo "leaked secrets: $(cat capture m?.log | grep -acf secret || true)"
