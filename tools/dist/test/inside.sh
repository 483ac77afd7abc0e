# Sourced by the tests in this directory: runs them in their own namespaces, and defines their assertions. Each test first sets need
# to the commands that it requires.
set -eu
here=$(cd -P -- "$(dirname -- "$0")" && pwd -P)
checkout=$(cd -P -- "$here/../../.." && pwd -P)
version=$(sed -n "s:^  <version>\\(.*\\)</version>\$:\\1:p" "$checkout/pom.xml")

skip() {
  printf 'skipped: %s\n' "$1"
  exit 0
}
fail() {
  printf 'FAILED: %s\n' "$1" >&2
  exit 1
}
passed() {
  printf '  %s\n' "$1"
}

# Processes, mounts and networks end with the namespaces, so the host is not changed.
if [ -z "${BALSA_TEST_ROOM:-}" ]; then
  [ "$(uname -s)" = Linux ] || skip "packages are tested on Linux"
  [ "$(id -u)" -eq 0 ] || skip "the package tests need root"
  for command in unshare chroot setpriv $need; do
    command -v "$command" >/dev/null || skip "$command not found"
  done
  unshare -m -n -p -f --mount-proc true 2>/dev/null || skip "namespaces are not available"
  BALSA_TEST_ROOM=$(mktemp -d)
  export BALSA_TEST_ROOM
  result=0
  unshare -m -n -p -f --mount-proc sh "$0" "$@" || result=$?
  rm -rf --one-file-system "$BALSA_TEST_ROOM"
  exit "$result"
fi

ip link set lo up
room=$BALSA_TEST_ROOM

# Prepares a root file system for chroot: its own mount, /proc and a minimal /dev.
prepare_root() {
  mount --rbind "$1" "$1"
  mount -t proc proc "$1/proc"
  mount -t tmpfs -o mode=755 dev "$1/dev"
  for device in null zero random urandom; do
    touch "$1/dev/$device"
    mount --bind "/dev/$device" "$1/dev/$device"
  done
}

# Waits until the server logs that it is ready; fails if it exits.
await_ready() { # process log
  while ! grep -q 'ready to serve client requests' "$2"; do
    kill -0 "$1" 2>/dev/null || { cat "$2" >&2; fail "the server exited"; }
    sleep 0.2
  done
}

# Asserts that a command prints exactly the expected text.
expect_output() { # expected command...
  expected=$1
  shift
  got=$("$@" 2>"$room/stderr") || fail "$*: $got $(cat "$room/stderr")"
  [ "$got" = "$expected" ] || fail "$*: $got, not $expected"
}
