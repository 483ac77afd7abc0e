# Finds Java 25 or newer, and prints the commands that replace a shell with the JVM. A launcher sources this in a subshell and evaluates
# its output, because a shell passes on every assignment to a name that its caller has exported. It first sets all of these:
#
#   self           its own path, with symbolic links resolved
#   home           the directory that holds lib/ (all jars) and archives/
#   user_options   the user's options for the JVM; they come last and take precedence
#   classpath      the class path; empty for all of lib/
#   extra_lib      a directory of jars to append to the class path; may be empty
#   native         the directory of unpacked libraries
#   security       a file of security properties; may be empty
#   defaults       a file of JVM flags that apply unless they are set anywhere else; may be empty
#   fail           a function that reports an error and exits

# Sets quoted to the words as a shell reads them, each after a space.
quote() { # words...
  quoted=
  for word; do
    case $word in
      *\'*) word=$(printf '%s.' "$word" | LC_ALL=C sed "s/'/'\\\\''/g") && word=${word%.} ;;
    esac
    quoted="$quoted '$word'"
  done
}

# Sets a variable for the JVM alone. A property holds the caller's value after an equals sign, or nothing if there was none, so that
# UserEnvironment can restore it for the commands that the JVM starts.
jvm_variables='' caller_properties=''
set_for_jvm() { # name value
  eval "quote \"-Dbalsa.caller.$1=\${$1+=\$$1}\""
  caller_properties=$caller_properties$quoted
  quote "$1=$2"
  jvm_variables=$jvm_variables$quoted
  export "$1=$2"
}

# The JVM decodes arguments, variables and file names with the locale's encoding, and replaces what it cannot decode. So it runs
# with an installed UTF-8 locale.
choose_locale() {
  for found in "${LOCPATH:-/usr/lib/locale}"/C.utf8 "${LOCPATH:-/usr/lib/locale}"/C.UTF-8 /lib/ld-musl-*; do
    [ -e "$found" ] && set_for_jvm LC_ALL C.UTF-8 && return
  done
  [ -d /proc/self ] || return 0 # macOS: file names are UTF-8 under any locale
  for each in "${LC_ALL:-${LC_CTYPE:-${LANG:-C.UTF-8}}}" C.UTF-8 en_US.UTF-8; do
    [ "$(env LC_ALL="$each" locale charmap 2>/dev/null)" = UTF-8 ] && set_for_jvm LC_ALL "$each" && return
  done
}
choose_locale

# The commands that the JVM starts get the standard directories that the caller's PATH lacks, because cron jobs rely on that: their PATH
# has no /usr/local/bin. The launcher has appended all three for its own use.
complete_path() {
  own=${PATH%/usr/local/bin:/usr/bin:/bin} && own=${own%:} && full=$own
  for each in /usr/local/bin /usr/bin /bin; do
    case :$own: in
      *:$each:*) ;;
      *) full=${full:+$full:}$each ;;
    esac
  done
  [ "$full" = "$own" ] || { quote "PATH=$full" && jvm_variables=$jvm_variables$quoted; }
}
complete_path

# Sets version (0 if unknown), build and vendor for a java command, from the release file of its installation. A shim (jenv, asdf,
# macOS) or a runtime without that file is asked instead, which costs the start of a JVM.
describe_java() { # command
  version= build= vendor=
  release=$(readlink -f -- "$1")
  release=${release%/bin/java}/release
  [ ! -r "$release" ] || while IFS='=' read -r key value; do
    set_property "$key" "${value#\"}"
  done <"$release"
  if [ -z "$version" ]; then
    # Without the user's options, which might start an agent or wait for a debugger.
    settings=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; "$1" -XshowSettings:properties -version 2>&1 </dev/null)
    for key in java.version java.runtime.version java.vendor; do
      set_property "$key" "$(printf '%s\n' "$settings" | sed -n "s/^ *$key = //p")"
    done
  fi
  version=${version:-0}
}
set_property() { # key value
  case $1 in
    JAVA_VERSION | java.version) version=${2%%[!0-9]*} ;;
    JAVA_RUNTIME_VERSION | java.runtime.version) build=${2%\"} ;;
    IMPLEMENTOR | java.vendor) vendor=-${2%%[!A-Za-z0-9]*} ;;
  esac
}

# JAVA_HOME comes first, then the PATH, then the usual locations.
java=
for candidate in "${JAVA_HOME:-/none}/bin/java" "$(command -v java)" /usr/lib/jvm/*/bin/java /opt/*/bin/java /opt/java/*/bin/java \
  /usr/java/*/bin/java /Library/Java/JavaVirtualMachines/*/Contents/Home/bin/java /opt/homebrew/opt/openjdk*/bin/java \
  /usr/local/opt/openjdk*/bin/java; do
  [ -x "$candidate" ] || continue
  describe_java "$candidate"
  [ "$version" -ge 25 ] && java=$candidate && break
done
[ -n "$java" ] || fail "no Java 25 or newer found: set JAVA_HOME or install one"

# All of the user's options, including those that the JVM reads from its own variables. The launcher must not override them.
all_user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $user_options ${_JAVA_OPTIONS:-}"

# Prints options, and after each one that names a file of options, those in the file. An argument file may name a VMOptionsFile.
with_option_files() { # depth options...
  depth=$1
  shift
  for option; do
    printf '%s ' "$option"
    option=${option#[\"\']} prefix=
    case $option in
      @*) file=${option#@} ;;
      -XX:VMOptionsFile=*) file=${option#*=} ;;
      -XX:Flags=*) file=${option#*=} prefix=-XX: ;;
      *) continue ;;
    esac
    file=${file%[\"\']}
    # shellcheck disable=SC2046
    [ "$depth" -gt 2 ] || [ ! -f "$file" ] || [ ! -r "$file" ] ||
      (with_option_files $((depth + 1)) $(tr '\r' ' ' <"$file" | sed "s/#.*//; s/[^[:space:]]\{1,\}/$prefix&/g"))
  done
}
# shellcheck disable=SC2086
case $all_user_options in
  *@* | *-XX:VMOptionsFile=* | *-XX:Flags=*) all_user_options=$(set -f && with_option_files 0 $all_user_options) ;;
esac

# Whether one of the user's options matches a pattern. Options are matched one by one, so that a * never spans two.
has_option() { # patterns...
  set -f
  for option in $all_user_options; do
    for pattern; do
      # shellcheck disable=SC2254
      case ${option#[\"\']} in
        $pattern | $pattern[\"\']) set +f && return 0 ;;
      esac
    done
  done
  set +f
  return 1
}
has_collector() {
  has_option -XX:+UseSerialGC -XX:+UseParallelGC -XX:+UseG1GC -XX:+UseZGC -XX:+UseShenandoahGC -XX:+UseEpsilonGC -XX:+AggressiveHeap
}

# Sets memory to the KiB that this process may use: the machine's memory, or the limit of its cgroup.
# Inside a container, the cgroup may be listed under its path on the host.
find_memory() {
  memory=0
  [ -r /proc/meminfo ] && [ -r /proc/self/cgroup ] || return 0
  while read -r key value _; do
    [ "$key" = MemTotal: ] && memory=$value && break
  done </proc/meminfo
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) set -- "$group/memory.max" /memory.max ;;
      *,memory,*) set -- "/memory$group/memory.limit_in_bytes" /memory/memory.limit_in_bytes ;;
      *) continue ;;
    esac
    for file; do
      [ -r "/sys/fs/cgroup$file" ] && read -r bytes <"/sys/fs/cgroup$file" || continue
      case $bytes in
        max | ????????????????*) ;;
        *) [ $((bytes / 1024)) -ge "$memory" ] || memory=$((bytes / 1024)) ;;
      esac
    done
  done </proc/self/cgroup
}
find_memory

# Containers may have no writable /tmp. The first usable of these directories then replaces it.
temporary=
[ -w /tmp ] || for dir in "${TMPDIR:-}" /var/tmp /dev/shm; do
  [ -z "$temporary" ] && [ -d "$dir" ] && [ -w "$dir" ] && temporary=$dir
done

# Prints the commands that run the main class with the launcher's arguments. With the argument archive-classes, it runs the training
# class instead, and writes the loaded classes to an ahead-of-time cache in archives/. This archive shortens later starts and changes
# nothing else. It fits one build of the JVM and these jars, on any processor and even if their directory is moved.
start_java() { # name training-class options main-class arguments...
  # The JVM does not detect changed jars, so the name contains a checksum of their sizes and timestamps.
  checksum=$(cd "$home/lib" && { stat -c '%n %s %Y' -- *.jar || stat -f '%N %z %m' -- *.jar; } 2>/dev/null | cksum)
  archive=$home/archives/$1-${build:-$version}$vendor-${checksum%% *}.aot
  training=$2
  options="$3 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
  main=$4
  work_dir=$home/archives/making-$1
  shift 4

  if [ "${1:-}" = archive-classes ]; then
    umask 022
    mkdir -p "$home/archives" 2>/dev/null && [ -w "$home/archives" ] ||
      fail "$home/archives is not writable: run this as the owner of the installation"
    [ -z "$(find "$work_dir" -prune -mmin +10 2>/dev/null)" ] || rm -rf "$work_dir"
    mkdir "$work_dir" 2>/dev/null || fail "$work_dir exists: another process is creating the archive"
    trap 'rm -rf "$work_dir"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    set -- "$training" "$work_dir"
  else
    work_dir=
    set -- "$main"
  fi

  [ -n "$classpath" ] || for jar in "$home"/lib/*.jar; do
    [ -f "$jar" ] || fail "$home/lib contains no jars: run mvn -q -DskipTests package first"
    classpath=${classpath:+$classpath:}$jar
  done
  # An archive also fits a longer class path, so it is created without these.
  [ -z "$extra_lib" ] || [ -n "$work_dir" ] || classpath=$classpath:$extra_lib/*

  # The JVM accepts no second archive.
  has_archive=
  ! has_option '-XX:AOT*' '-XX:SharedArchiveFile=*' '-XX:+AutoCreateSharedArchive' '-XX:ArchiveClassesAtExit=*' '-Xshare*' || has_archive=yes

  set -f
  # shellcheck disable=SC2086
  set -- $user_options -cp "$classpath" "$@"
  for property in "java.library.path=$native" "java.security.properties=$security" "java.io.tmpdir=$temporary"; do
    case $all_user_options in
      *"-D${property%%=*}="*) ;;
      *) [ -z "${property#*=}" ] || set -- "-D$property" "$@" ;;
    esac
  done
  [ -z "$defaults" ] || set -- "-XX:Flags=$defaults" "$@"
  # shellcheck disable=SC2086
  set -- $options "-Dbalsa.launcher=$0" -Xlog:disable '-Xlog:all=error,cds*=off,aot*=off:stderr' "$@"
  if [ -n "$work_dir" ]; then
    # Java 25 would add machine code for this processor, and run it on any other without a check. Later releases may drop the flags.
    set -- -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching "$@"
    # The training run logs warnings that would only confuse, so the end of its log is shown only if it fails.
    "$java" "-XX:AOTCacheOutput=$work_dir/archive" "$@" >"$work_dir/log" 2>&1 && mv "$work_dir/archive" "$archive" && echo exit 0 && exit
    tail -n 5 "$work_dir/log" >&2
    echo exit 1 && exit
  fi
  [ -n "$has_archive" ] || [ ! -r "$archive" ] || set -- "-XX:AOTCache=$archive" "$@"
  quote "$@"
  printf 'set --%s "$@"\n' "$caller_properties$quoted"
  # The JVM cannot tell for each stream whether it is a terminal.
  printf '[ ! -t %s ] || set -- -Dbalsa.terminal.%s=true "$@"\n' 0 in 1 out 2 err
  [ -z "$jvm_variables" ] || printf 'export%s\n' "$jvm_variables"
  quote "$java"
  printf 'exec%s "$@"\n' "$quoted"
}
