# Starts a member with a secret and each combination of etcd's TLS flags, and prints what callers without the secret get: on another
# machine, and as another user of the member's. It takes the checkout, and must run in network, mount and process namespaces of its own.
set -eu
balsa=$1/server/bin/balsa

mount -t tmpfs run /run
ip link set lo up
ip netns add other
ip link add veth type veth peer name eth0 netns other
ip addr add 10.0.0.1/24 dev veth
ip link set veth up
ip -n other addr add 10.0.0.2/24 dev eth0
ip -n other link set eth0 up

certificate() { # name options...
  name=$1
  shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$name.key" -out "$name.pem" -subj "/CN=${name##*/}" "$@" 2>/dev/null
}
certificate ca
certificate member -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:10.0.0.1
certificate /run/stranger
chmod 644 /run/stranger.key
(umask 077; openssl rand -hex 32 >secret)

flags() { # prefix bits
  [ $(($2 & 1)) = 0 ] || echo "--$1auto-tls"
  [ $(($2 & 2)) = 0 ] || echo "--$1cert-file member.pem --$1key-file member.key"
  [ $(($2 & 4)) = 0 ] || echo "--$1trusted-ca-file ca.pem"
  [ $(($2 & 8)) = 0 ] || echo "--$1client-cert-auth"
}
nobody="setpriv --reuid 65534 --regid 65534 --clear-groups"
ask() { # host command...
  host=$1
  shift
  for way in http:// "-k https://" "-k --cert /run/stranger.pem --key /run/stranger.key https://"; do
    "$@" curl -fs -m 20 $way"$host:2379/v3/kv/range" -d '{"key":"a2V5"}' && echo " SERVED $way$host"
    "$@" curl -fs -m 20 $way"$host:2380/members" && echo " SERVED $way$host"
  done
  ! "$@" etcdctl --endpoints "$host:2379" --dial-timeout 500ms --command-timeout 500ms get key 2>/dev/null || echo "SERVED gRPC at $host"
}
try() { # label flags...
  label=$1
  shift
  : >log
  "$balsa" --balsa-join 10.0.0.1 --balsa-voters 1 --balsa-join-secret-file secret --data-dir "$label" "$@" >>log 2>&1 &
  member=$!
  until grep -q -e "ready to serve client requests" -e "would replace the join secret" log; do sleep 0.2; done
  if grep -q "would replace the join secret" log; then
    echo "$label: refused"
  else
    ask 10.0.0.1 ip netns exec other
    ask 127.0.0.1 $nobody
    echo "$label: started; probe: $($nobody curl -fs http://127.0.0.1:2379/livez || true)"
    kill $member
  fi
  wait $member || true
}

for bits in $(seq 0 15); do
  try "both-$bits" $(flags "" "$bits") $(flags peer- "$bits")
  case $bits in 1 | 2 | 3 | 5 | 9 | 10 | 11 | 13) try "client-$bits" $(flags "" "$bits") ;; esac
done

# The callers do notice an open port.
try control --balsa-insecure | sed 's/SERVED/open/'
