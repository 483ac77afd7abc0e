#!/bin/sh
# Makes the fixtures of a release for ReleasedDataTest, with the release's own programs:
#   tools/src/test/resources/releases/make.sh CHECKOUT NAME
# CHECKOUT is a built checkout of the release. With CTL=etcdctl it takes seconds instead of minutes. The result is NAME.zip, with
#   data          a data directory after kill -9
#   snapshot.db   a snapshot
#   backups       a backup directory: a backup from the middle and, if the release archives it, the log behind it
#   answers.txt   what the release answered about all of this
# and NAME-encrypted.zip with those of them that the release encrypts, if any, and their keys. If the release takes over etcd's
# directories, NAME-from-etcd.zip has the same as NAME.zip for a member that began as etcd: the program in $ETCD, by default etcd.
# If it raises revisions, NAME-restored.zip has the same for a member that it has restored, and whose log has a --force-new-cluster.
# If it has --balsa-join, NAME-self-managing.zip has the directory cluster, with the data directories of three voters and an observer.
set -eu
release=$(cd "$1" && pwd)
balsa=$release/server/bin/balsa
name=$2
here=$(cd "$(dirname "$0")" && pwd)
port=${PORT:-23790} # and the next seven
work=$(mktemp -d)
server=
user=
others=
trap 'kill -9 $server $others 2>/dev/null || true; rm -rf "$work"' EXIT

# A key pair from age-keygen and a key for data, used only in these fixtures.
recipient=age1rrzj275jmly4q9f7wccu5xevef8550c8l4k53fkt0al63fcecf7snnez67
identity=AGE-SECRET-KEY-1TXTEDMF2L2H6CHD2H7MRZRCCAUZHY5SUGCUDPZSGKQ8CNXSY6YAQ0AQFX6
data_key=ZK5Gx9R0n2l6b8xXo1m3cJ7uYq4vTtWfPzHsDaEeBkg=

has() { "$balsa" --help 2>&1 | grep -q -e "$1"; }

ctl() { "${CTL:-$release/tools/bin/balsactl}" --endpoints "127.0.0.1:$port" ${user:+--user="$user"} "$@"; }

start() { # PROGRAM FLAG...
  program=$1
  shift
  "$program" --data-dir "$work/data" --bcrypt-cost 4 \
    --listen-client-urls "http://127.0.0.1:$port" --advertise-client-urls "http://127.0.0.1:$port" \
    --listen-peer-urls "http://127.0.0.1:$((port + 1))" "$@" >"$work/log" 2>&1 &
  server=$!
  until ctl get any >"$work/ready" 2>&1; do
    kill -0 "$server"
    sleep 0.2
  done
}

end() { # SIGNAL
  kill "-$1" "$server"
  wait "$server" || true
  server=
}

# Some of everything that a log can contain; $1 tells the keys, users and roles of each call apart.
change() {
  for i in 1 2 3; do
    ctl put "$1/a" "value $i"
    ctl put "$1/b$i" "$i"
  done
  head -c 3000 /dev/zero | tr '\0' x | ctl put "$1/large"
  printf '\000\377\n' | ctl put "$1/binary"
  ctl put "$1/empty" ''
  kept=$(ctl lease grant 1000000 | cut -d' ' -f2)
  revoked=$(ctl lease grant 1000000 | cut -d' ' -f2)
  ctl put --lease "$kept" "$1/leased" "with a lease"
  ctl put --lease "$kept" "$1/released" "with a lease"
  ctl put "$1/released" "without one"
  ctl put --lease "$revoked" "$1/revoked" x
  ctl lease revoke "$revoked"
  printf 'mod("%s/a") > "0"\n\nput %s/a txn\ndel %s/b1\nput %s/new 1\n\nput %s/wrong branch\n\n' "$1" "$1" "$1" "$1" "$1" | ctl txn
  printf 'value("%s/a") = "other"\n\nput %s/wrong branch\n\nput %s/b2 else\nget %s/a\n\n' "$1" "$1" "$1" "$1" | ctl txn
  ctl del "$1/b" "$1/b3"
  ctl put "$1/b1" again
  ctl role add "$1-app"
  ctl role grant-permission "$1-app" readwrite "$1/" --prefix
  ctl role grant-permission "$1-app" read "$1/" "$1/b"
  ctl role grant-permission "$1-app" read revoked
  ctl role revoke-permission "$1-app" revoked
  ctl role add "$1-removed"
  ctl user add "$1-app:secret"
  ctl user add "$1-removed:secret"
  ctl user grant-role "$1-app" "$1-app"
  ctl user grant-role "$1-app" "$1-removed"
  ctl role delete "$1-removed"
  ctl user delete "$1-removed"
  (user=$1-app:secret && ctl put "$1/by-app" "by a user, if authentication is enabled")
  [ -n "$others" ] || ctl member update "$(ctl member list | cut -d, -f1)" --peer-urls "http://127.0.0.1:$((port + 1))"
}

revision() { ctl get any -w json | sed 's/.*"revision":\([0-9]*\).*/\1/'; }

# Writes commands and their output to answers.txt.
answer() {
  echo "\$ $*"
  ctl "$@" 2>&1 || true
}

answers() {
  newest=$(revision)
  answer endpoint hashkv -w json
  at=$compacted
  while [ "$at" -le "$newest" ]; do
    answer get --prefix '' --rev "$at" -w json
    at=$((at + 6))
  done
  answer get --prefix '' -w json
  answer lease list
  for lease in $(ctl lease list | grep -v found); do
    answer lease timetolive "$lease" --keys
  done
  for each in $(ctl user list); do answer user get "$each"; done
  for each in $(ctl role list); do answer role get "$each" -w json; done
  answer member list
}

make() { # NAME, with the variables below
  file=$here/$1.zip
  rm -f "$file"
  user=
  # shellcheck disable=SC2086
  start "$founder" $data_flags
  change first
  ctl user add root:root
  ctl role add root
  ctl user grant-role root root
  ctl auth enable
  user=root:root
  [ -z "$restored" ] || ctl snapshot save "$work/snapshot.db"
  end TERM
  if [ -n "$restored" ]; then
    rm -r "$work/data"
    "$release/tools/bin/balsautl" snapshot restore "$work/snapshot.db" --data-dir "$work/data"
    rm "$work/snapshot.db"
  fi
  # shellcheck disable=SC2086
  start "$balsa" $data_flags --balsa-backup-dir "$work/backups" $backup_flags $restored
  until ls "$work"/backups/*.db*; do sleep 0.2; done
  [ -z "$restored" ] || ctl put restored "after the last compacted revision"
  compacted=$(revision)
  change second
  ctl compact "$compacted"
  change third
  answers >"$work/answers.txt"
  ctl snapshot save "$work/snapshot.db"
  sleep 5 # longer than the lag of the archive, and than the interval of backups without one
  end KILL
  rm "$work/log" "$work/ready" "$work"/data/member/store/LOG* # diagnostics, not data
  # shellcheck disable=SC2086
  (cd "$work" && rm -rf $unencrypted)
  (cd "$work" && jar --create --no-manifest --file "$file" ./*)
  rm -rf "$work"/*
  ls -l "$file"
}

make_self_managing() {
  file=$here/$name-self-managing.zip
  rm -f "$file"
  user=
  for i in 0 1 2 3; do
    at=$((port + 2 * i))
    "$balsa" --name "m$i" --data-dir "$work/cluster/m$i" --bcrypt-cost 4 --balsa-zone "zone-$((i % 3))" \
      --listen-client-urls "http://127.0.0.1:$at" --advertise-client-urls "http://127.0.0.1:$at" \
      --listen-peer-urls "http://127.0.0.1:$((at + 1))" \
      --balsa-join "127.0.0.1:$((port + 1)),127.0.0.1:$((port + 3)),127.0.0.1:$((port + 5))" >>"$work/log" 2>&1 &
    others="$others $!"
  done
  until [ "$(ctl member list 2>&1 | grep -c ' started')" = 4 ]; do sleep 0.2; done
  change first
  ctl user add root:root
  ctl role add root
  ctl user grant-role root root
  ctl auth enable
  user=root:root
  compacted=$(revision)
  change second
  ctl compact "$compacted"
  answers >"$work/answers.txt"
  # shellcheck disable=SC2086
  kill -9 $others
  wait
  others=
  rm "$work/log" "$work"/cluster/*/member/store/LOG*
  (cd "$work" && jar --create --no-manifest --file "$file" ./*)
  rm -rf "$work"/*
  ls -l "$file"
}

! has --balsa-join || make_self_managing

founder=$balsa
restored=
unencrypted=
data_flags=
backup_flags='--balsa-backup-interval 1s --balsa-backup-retention 1'
! has --balsa-backup-lag || backup_flags='--balsa-backup-lag 1s'
! has --balsa-backup-unencrypted || backup_flags="$backup_flags --balsa-backup-unencrypted"
make "$name"

if "$release/tools/bin/balsautl" snapshot restore --help | grep -q 'revision is raised'; then
  restored=--force-new-cluster
  make "$name-restored"
  restored=
fi

if [ "$name" != 238e671 ] && [ "$name" != 468d72b ]; then # these cannot take over
  founder=${ETCD:-etcd}
  make "$name-from-etcd"
  founder=$balsa
fi

if has --balsa-backup-recipient; then
  echo "$identity" >"$work/identity.txt"
  backup_flags="$backup_flags --balsa-backup-recipient $recipient"
  unencrypted='data snapshot.db'
  if has --balsa-encryption-key-file; then
    (umask 077 && echo "$data_key" >"$work/data-key.txt")
    unencrypted=snapshot.db
    data_flags="--balsa-encryption-key-file $work/data-key.txt"
  fi
  make "$name-encrypted"
fi
