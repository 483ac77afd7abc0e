# Sourced by the commands in this directory, which set self to their path and main to their class: runs that class.
# "balsactl archive-classes" creates the class archive of the tools, which shortens every call.
fail() {
  printf '%s: %s\n' "${self##*/}" "$1" >&2
  exit 2
}

# In an installation, the jars are next to this directory; in a checkout, they are in the target directories.
home=${self%/*/*}
server=$home/bin
native=$home/native
if [ ! -d "$home/lib" ]; then
  server=${home%/*}/server/bin
  native=${home%/*}/server/target/launch/native
  home=$home/target
fi
export BALSA_SERVER="${BALSA_SERVER:-$server/balsa}" # for bench and local-cluster
user_options=${BALSA_TOOLS_JAVA_OPTS:-}
. "$server/java.sh"

name=tools
if [ -n "${benchmark:-}" ]; then # a class among the tests, with dependencies of its own
  name=benchmark
  [ -r "$home/benchmark.classpath" ] || fail "not built: run mvn -q -Dmaven.test.skip.exec package first"
  classpath=$home/test-classes:$home/classes:$(cat "$home/benchmark.classpath")
fi

# The JVM refuses to start with two collectors.
collector=
has_collector || collector=-XX:+UseSerialGC
# If the archive is mapped at its original address, the JVM reads only the pages that it needs.
start_java $name dev.balsa.tools.balsactl.CommandTraining "$collector ${compiler:--XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4} \
  -XX:-UsePerfData -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false \
  -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0" "$main" "$@"
