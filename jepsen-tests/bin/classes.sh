# Sourced by the commands in this directory: sets $root to the checkout and $classes to their class path.
root=$(cd -P -- "$(dirname -- "$0")/../.." && pwd -P)
[ -d "$root/jepsen-tests/target/classes" ] || { echo "build first: mvn -q -Dmaven.test.skip.exec package" >&2; exit 2; }
classes=$root/jepsen-tests/target/classes:$root/wal/target/test-classes:$root/tools/programs/target/test-classes:$root/server/target/launch/lib/*:$root/tools/target/lib/*
