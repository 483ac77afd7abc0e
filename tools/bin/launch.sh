# Sourced by the commands in this directory, in a subshell: prints the commands that run their class. They set all of these:
#
#   self, main   their path and their class
#   needs        bench (the main code of tools/bench), bench-tests (its test code), or nothing
#   compiler     options for the JIT compiler; empty for a short run
#
# "balsactl archive-classes" creates the class archive of the tools, which shortens every call.
fail() {
  printf '%s: %s\n' "${self##*/}" "$1" >&2
  exit 2
}

# In an installation, the jars are next to this directory; in a checkout, they are in the target directories.
home=${self%/*/*}
server=$home/bin
native=$home/native
bench_home=$home
bench_lib=$home/lib/bench
if [ ! -d "$home/lib" ]; then
  server=${home%/*}/server/bin
  native=${home%/*}/server/target/launch/native
  bench_home=$home/bench/target
  bench_lib=$bench_home/lib
  home=$home/target
fi
user_options=${BALSA_TOOLS_JAVA_OPTS:-}
classpath='' extra_lib='' security='' defaults=''
. "$server/java.sh"
set_for_jvm BALSA_SERVER "${BALSA_SERVER:-$server/balsa}" # for bench and local-cluster
set_for_jvm BALSA_UTL "${BALSA_UTL:-${self%/*}/balsautl}" # for bench

name=tools
case $needs in
  bench)
    [ -d "$bench_lib" ] || fail "not built: run mvn -q -DskipTests package first"
    extra_lib=$bench_lib
    ;;
  bench-tests)
    name=benchmark
    [ "$bench_home" != "$home" ] || fail "this benchmark runs only in a checkout of the sources"
    [ -r "$bench_home/benchmark.classpath" ] || fail "not built: run mvn -q -Dmaven.test.skip.exec package first"
    classpath=$bench_home/test-classes:$bench_home/classes:$(cat "$bench_home/benchmark.classpath")
    ;;
esac

# The JVM refuses to start with two collectors.
collector=
has_collector || collector=-XX:+UseSerialGC
# If the archive is mapped at its original address, the JVM reads only the pages that it needs.
start_java $name dev.balsa.tools.balsactl.CommandTraining "$collector ${compiler:--XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4} \
  -XX:-UsePerfData -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false \
  -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0" "$main" "$@"
