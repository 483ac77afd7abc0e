# Runs a cluster with a secret through NAT, wrong clocks and changed addresses, and prints what each member then reads. It takes the
# checkout, and must run in network, mount and process namespaces of its own.
set -eu
balsa=$1/server/bin/balsa
PATH=$1/tools/bin:$PATH
export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0

plug() { # machine address
  ip -n "$1" addr flush dev eth0
  ip -n "$1" addr add "$2/24" dev eth0
}
mount -t tmpfs run /run
mount -t tmpfs shm /dev/shm # faketime names its files there by process ID
ip link set lo up
ip link add br0 type bridge
ip addr add 10.0.0.9/24 dev br0
ip link set br0 up
for machine in m1 m2 m3 m4 nat; do
  ip netns add $machine
  ip -n $machine link set lo up
done
ip -n nat link add br0 type bridge
ip -n nat addr add 192.168.0.1/24 dev br0
ip -n nat link set br0 up
for machine in m1 m2 m3 m4 nat; do
  case $machine in m3 | m4) switch="-n nat" ;; *) switch= ;; esac
  ip $switch link add to-$machine type veth peer name eth0 netns $machine
  ip $switch link set to-$machine master br0 up
  ip -n $machine link set eth0 up
done
plug m1 10.0.0.1
plug m2 10.0.0.2
plug nat 10.0.0.3
for m in 3 4; do
  plug m$m 192.168.0.$m
  ip -n m$m route add default via 192.168.0.1
done
# The router forwards the ports of m3, and another one to the peer port of m4.
ip netns exec nat sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
ip netns exec nat nft -f - <<END
table ip nat {
  chain in {
    type nat hook prerouting priority -100
    fib daddr type local tcp dport { 2379, 2380 } dnat to 192.168.0.3
    fib daddr type local tcp dport 2480 dnat to 192.168.0.4:2380
  }
  chain out { type nat hook postrouting priority 100; ip saddr 192.168.0.0/24 masquerade; }
}
END

await() { # words file
  until grep -qs "$1" "$2"; do sleep 0.2; done
}
start() { # member clock flags...
  member=$1 clock=$2
  shift 2
  rm -f "$member.log"
  ip netns exec "$member" faketime -f "$clock" sh -c 'echo $$ >"$0.pid"; exec "$@"' "$member" \
    "$balsa" --balsa-join "$join" --balsa-join-secret-file secret --name "$member" "$@" >"$member.log" 2>&1 &
}
start_behind_nat() { # public address
  start m3 +0 --listen-peer-urls http://192.168.0.3:2380 --initial-advertise-peer-urls "http://$1:2380"
}
stop() { # members...
  for member; do kill "$(cat "$member.pid")"; done
  for member; do
    while kill -0 "$(cat "$member.pid")" 2>/dev/null; do sleep 0.2; done
  done
}
check() { # label members...
  label=$1
  shift
  certificates=$(balsautl certificates --secret-file secret certs)
  for member; do await "ready to serve client requests" "$member.log"; done
  for member; do
    ctl="ip netns exec $member etcdctl --dial-timeout 60s --command-timeout 60s --endpoints https://127.0.0.1:2379 $certificates"
    until $ctl put "$label/$member" served >/dev/null; do sleep 1; done
    echo "$label, $member: $($ctl get "$label/$1" --print-value-only)"
  done
}
peer_connections() {
  for member in m1 m2 m3 m4; do
    ip netns exec $member ss -Htn state established '( sport = 2380 or dport = 2380 )' | awk '{print $3, $4}'
  done
}

openssl rand -hex 32 >secret
join=10.0.0.1:2380,10.0.0.2:2380,10.0.0.3:2380
start m1 -20y
start m2 +20y
start_behind_nat 10.0.0.3
check "NAT and wrong clocks" m1 m2 m3
echo "a client with a wrong clock: $(faketime -f -30y balsactl --dial-timeout 60s --command-timeout 60s \
  --endpoints 10.0.0.3:2379 --secret-file secret put greeting hello)"

start m4 +0 --listen-peer-urls http://192.168.0.4:2380 --initial-advertise-peer-urls http://10.0.0.3:2480
check "an observer behind NAT" m1 m4

peer_connections >connections
openssl rand -hex 32 >next && mv next secret
while peer_connections | grep -qxFf connections; do sleep 0.5; done
check "the next secret" m1 m2 m3 m4
stop m4

stop m2
plug m2 10.0.0.12
join=10.0.0.1,10.0.0.12,10.0.0.3
start m2 +20y
check "one new address" m1 m2 m3

stop m1 m2 m3
plug m1 10.0.0.21
plug m2 10.0.0.22
plug nat 10.0.0.23
join=10.0.0.21,10.0.0.22,10.0.0.23
start m1 +0
start m2 +0
start_behind_nat 10.0.0.23
check "all new addresses" m1 m2 m3
echo "the first write: $(ip netns exec m2 etcdctl --command-timeout 60s --endpoints https://127.0.0.1:2379 $certificates get greeting --print-value-only)"
