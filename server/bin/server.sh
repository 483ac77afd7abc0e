# Sourced by balsa, which sets self to its path: chooses the options for the server's JVM, and prints the commands that start it.
bin=${self%/*}
home=${bin%/*}
[ -d "$home/lib" ] || home=$home/target/launch

# Printing the version needs no JVM.
case $#${1:-} in
  1--version | 1-version)
    if [ -r "$home/version.txt" ]; then
      sed "s/.*/echo '&'/" "$home/version.txt" && echo exit 0
      exit
    fi
    ;;
esac

fail() {
  printf '{"level":"fatal","caller":"bin/balsa","msg":"%s"}\n' "$1" >&2
  exit 1
}
user_options=${BALSA_JAVA_OPTS:-}
native=$home/native
security=$home/lookups.properties
defaults=$bin/server.flags
classpath='' extra_lib=''
. "$bin/java.sh"

# Otherwise RocksDB starts a shell to detect the C library.
for libc in /lib/ld-musl-*; do
  [ -e "$libc" ] || set_for_jvm ROCKSDB_MUSL_LIBC "${ROCKSDB_MUSL_LIBC:-false}"
done

# Adds a JVM option, unless the user has set it or an option that matches one of the patterns.
add_default() { # option patterns...
  default=$1
  shift
  has_option "${default%%=*}=*" "$@" || collector="$collector $default"
}

# Sets heap to the KiB that the heap may have: the user's limit, or its share of the memory; 0 if that is unknown.
find_heap() {
  heap= percent=50
  set -f
  for option in $all_user_options; do
    size=${option#-Xmx} && size=${size#-XX:Max*=}
    case $option:$size in
      -Xmx*:[1-9]* | -XX:MaxHeapSize=*:[1-9]*) to_kib "$size" && heap=$kib ;;
      -XX:MaxRAM=*:[1-9]*) to_kib "$size" && memory=$kib ;;
      -XX:MaxRAMPercentage=*:[1-9]*) percent=${size%%[!0-9]*} ;;
    esac
  done
  set +f
  heap=${heap:-$((memory * percent / 100))}
}
to_kib() { # size as the JVM takes it
  kib=${1%%[!0-9]*}
  case ${1#"$kib"} in
    '') kib=$((kib / 1024)) ;;
    [mM]) kib=$((kib << 10)) ;;
    [gG]) kib=$((kib << 20)) ;;
    [tT]) kib=$((kib << 30)) ;;
  esac
}

# G1's pauses depend on the young generation alone, which is limited here; its minimum keeps a busy machine, where every pause is
# late, from collecting ever more often. The heap starts small, and PeriodicCollection lets it shrink. Regions of 4 MiB hold the largest
# request as an ordinary object. In Java 25, G1 doubles the heap as soon as pauses take a hundredth of the time, although that
# does not shorten them; it is told to grow a region at a time, and as late as possible (a GCTimeRatio of 0 would mean the default).
# Huge pages save CPU time, but the JVM warns if the system has none.
tune_g1() {
  add_default -XX:InitialRAMPercentage=0 '-XX:InitialRAM*'
  has_option '-Xmn[0-9]*' '-XX:*NewSize=*' '-XX:NewRatio=*' || collector="$collector -XX:NewSize=16m -XX:MaxNewSize=64m"
  has_option '-XX:*HeapFreeRatio=*' || collector="$collector -XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=50"
  add_default -XX:MaxGCPauseMillis=40
  add_default -XX:G1HeapRegionSize=4m
  has_option -XX:-ExplicitGCInvokesConcurrent ||
    collector="$collector -XX:+ExplicitGCInvokesConcurrent -Dbalsa.gc.interval.seconds=120"
  pages=/sys/kernel/mm/transparent_hugepage/enabled
  [ -r $pages ] && read -r modes <$pages && [ "${modes#*\[never\]}" = "$modes" ] &&
    add_default -XX:+UseTransparentHugePages -XX:-UseTransparentHugePages
  [ "$version" -le 25 ] || return 0
  add_default -XX:GCTimeRatio=1
  collector="$collector -XX:+UnlockExperimentalVMOptions"
  add_default -XX:G1ExpandByPercentOfAvailable=0
}

# A small heap gets the serial collector, which needs less memory for itself. In a very small container, the JVM's code and the
# storage engine need more than half of the memory, unless the user has sized the heap.
collector=
if has_collector; then
  ! has_option -XX:+UseG1GC || tune_g1
else
  find_heap
  if [ "$heap" -eq 0 ] || [ "$heap" -ge $((384 << 10)) ]; then
    collector=-XX:+UseG1GC
    tune_g1
  else
    collector=-XX:+UseSerialGC
    [ "$memory" -eq 0 ] || [ "$memory" -ge 500000 ] ||
      has_option '-Xm[snx][0-9]*' '-XX:*HeapSize=*' '-XX:*NewSize=*' '-XX:MaxRAM=*' '-XX:*RAMPercentage=*' '-XX:*RAMFraction=*' ||
      collector="$collector -XX:MaxRAMPercentage=35 -XX:MinRAMPercentage=35"
  fi
fi

# glibc keeps the memory that the JIT compiler and RocksDB have freed, unless the JVM asks for it.
add_default -XX:TrimNativeHeapInterval=10000

# Long reads yield to short requests only if the JVM applies thread priorities. It then sets the niceness of all threads, so this is
# skipped if the operator has chosen a niceness. The JVM also warns ordinary users that they cannot raise priorities, and that
# warning can only be hidden together with all others. So it is also skipped for ordinary users who set JVM options of their own.
has_usual_niceness() { [ "${17:-}" = 0 ]; }
process=
[ ! -r /proc/self/stat ] || read -r process </proc/self/stat
# shellcheck disable=SC2086
if has_usual_niceness ${process##*) }; then
  priorities="-XX:ThreadPriorityPolicy=1 -XX:CompilerThreadPriority=0 -XX:VMThreadPriority=0"
  case $all_user_options in
    *[!\ ]*) [ "$(id -u)" = 0 ] || priorities= ;;
    *) priorities="$priorities -XX:+UnlockDiagnosticVMOptions -XX:-PrintWarnings" ;;
  esac
  collector="$collector $priorities"
fi

# RocksDB and Netty allocate from jemalloc if it is installed. glibc's allocator retains more free memory: a tenth of the process
# under a Kubernetes workload.
if [ -z "${LD_PRELOAD:-}" ]; then
  for directory in "/usr/lib/$(uname -m)-linux-gnu" /usr/lib64 /usr/lib; do
    [ -r "$directory/libjemalloc.so.2" ] || continue
    set_for_jvm LD_PRELOAD "$directory/libjemalloc.so.2"
    set_for_jvm MALLOC_CONF "${MALLOC_CONF:-dirty_decay_ms:1000,muzzy_decay_ms:0}"
    break
  done
fi

start_java server dev.balsa.server.training.ArchiveTraining "$collector" dev.balsa.server.ServerMain "$@"
