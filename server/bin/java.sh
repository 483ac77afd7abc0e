# Sourced by the launchers: finds a Java, 17 or newer, and becomes its JVM. They set
#
#   self           their own path, without links
#   home           the directory that holds lib/ (all jars) and archives/, and often native/ (unpacked libraries)
#   user_options   the user's options for the JVM; they come last and take precedence
#   classpath      the class path, if it is not all of lib/
#   defaults       a file of JVM flags that apply unless they are set anywhere else; may be empty
#   fail           a function that reports an error and exits

# The JVM decodes arguments, variables and file names with the locale's encoding and replaces what it cannot decode. So it gets
# a UTF-8 locale that this machine has; commands that it starts for the user get the user's own back.
own_locale=${LC_ALL:-}
choose_locale() {
  for found in "${LOCPATH:-/usr/lib/locale}"/C.utf8 "${LOCPATH:-/usr/lib/locale}"/C.UTF-8 /lib/ld-musl-*; do
    [ -e "$found" ] && export LC_ALL=C.UTF-8 && return
  done
  [ -d /proc/self ] || return 0 # macOS: file names are UTF-8 under any locale
  for each in "${LC_ALL:-${LC_CTYPE:-${LANG:-C.UTF-8}}}" C.UTF-8 en_US.UTF-8; do
    [ "$(env LC_ALL="$each" locale charmap 2>/dev/null)" = UTF-8 ] && export LC_ALL="$each" && return
  done
}
choose_locale

# JAVA_HOME comes first, then the PATH, then the usual places.
on_path=$(command -v java) && on_path=$(readlink -f -- "$on_path")
java=
for dir in "${JAVA_HOME:-/none}" "${on_path%/bin/java}" /usr/lib/jvm/* /opt/* /opt/java/* /usr/java/* \
  /Library/Java/JavaVirtualMachines/*/Contents/Home; do
  [ -z "$java" ] && [ -x "$dir/bin/java" ] || continue
  version=17
  build=
  maker=
  [ ! -r "$dir/release" ] || while IFS='=' read -r key value; do
    value=${value#\"}
    case $key in
      JAVA_VERSION) version=${value%%[!0-9]*} ;;
      JAVA_RUNTIME_VERSION) build=${value%\"} ;;
      IMPLEMENTOR) maker=-${value%%[!A-Za-z0-9]*} ;;
    esac
  done <"$dir/release"
  [ "$version" -lt 17 ] || java=$dir/bin/java
done
[ -n "$java" ] || fail "no Java 17 or newer found: set JAVA_HOME or install one"

# What the user has set, also in the variables that the JVM reads before its command line, which must not override them.
asked="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $user_options ${_JAVA_OPTIONS:-}"

# Whether one of these options matches one of the patterns. Each is tested by itself, so that a * never spans two options.
has_option() { # patterns...
  set -f
  for option in $asked; do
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
  has_option -XX:+UseSerialGC -XX:+UseParallelGC -XX:+UseG1GC -XX:+UseZGC -XX:+UseShenandoahGC -XX:+UseEpsilonGC
}

# /tmp, which containers may lack or forbid to write to, or else the first of these places that can be used.
temporary=
[ -w /tmp ] || for dir in "${TMPDIR:-}" /var/tmp /dev/shm; do
  [ -z "$temporary" ] && [ -d "$dir" ] && [ -w "$dir" ] && temporary=$dir
done

# Becomes the JVM that runs a class. With the argument archive-classes, it runs the training class instead, and writes the classes
# that were loaded to archives/NAME-BUILD.jsa (from Java 25 on .aot). With that archive, later starts take less than half of the
# time. It fits one build of the JVM and the jars beside it, wherever their directory lies; without one, all else is the same.
start_java() { # name training-class options main-class arguments...
  archive=$home/archives/$1-${build:-$version}$maker
  training=$2
  options="$3 -Dfile.encoding=UTF-8"
  main=$4
  room=$home/archives/making-$1
  shift 4

  if [ "$version" -ge 25 ]; then
    # This JVM does not notice other jars, so the name contains a checksum of their sizes and dates.
    jars=$(cd "$home/lib" && stat -c '%n %s %Y' -- *.jar 2>/dev/null | cksum)
    archive=$archive-${jars%% *}.aot use=-XX:AOTCache create=-XX:AOTCacheOutput log='all=error,cds*=off,aot*=off'
  else
    archive=$archive.jsa use=-XX:SharedArchiveFile create=-XX:ArchiveClassesAtExit log='all=error,cds*=off'
  fi
  # Before version 22, a JVM cannot tell a terminal from a file.
  for stream in 0=in 1=out 2=err; do
    [ ! -t "${stream%=*}" ] || options="$options -Dbalsa.terminal.${stream#*=}=true"
  done
  [ "$version" -lt 24 ] || options="$options --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"

  jars=$home
  if [ "${1:-}" = archive-classes ]; then
    umask 022
    mkdir -p "$home/archives" 2>/dev/null && [ -w "$home/archives" ] ||
      fail "$home/archives cannot be written to: call this as the owner of the installation"
    [ -z "$(find "$room" -prune -mmin +10 2>/dev/null)" ] || rm -rf "$room"
    mkdir "$room" 2>/dev/null || fail "$room exists: another process is creating the archive"
    trap 'rm -rf "$room"' EXIT
    trap 'exit 1' HUP INT TERM
    if [ "$version" -lt 25 ]; then
      # The JVM does not check the dates of jars that had none: copies are often younger than the original.
      cp -RL "$home/lib" "$room/lib"
      TZ=UTC0 touch -t 197001010000 "$room"/lib/*.jar
      jars=$room
    fi
    set -- "$training" "$room"
  else
    room=
    set -- "$main" "$@"
  fi

  # Before version 25, the JVM compares the names of the jars with those in the archive. This one is the same wherever they are.
  if [ "$version" -lt 25 ] && exec 9<"$jars" && [ -d /proc/self/fd/9/lib ]; then
    jars=/proc/self/fd/9
  fi
  [ -n "${classpath:-}" ] || for jar in "$jars"/lib/*.jar; do
    [ -f "$jar" ] || fail "$home/lib holds no jars: run mvn -q -DskipTests package first"
    classpath=${classpath:+$classpath:}$jar
  done

  # The JVM accepts no second archive.
  has_archive=
  ! has_option '-XX:AOT*' '-XX:SharedArchiveFile=*' '-XX:+AutoCreateSharedArchive' '-XX:ArchiveClassesAtExit=*' '-Xshare*' || has_archive=yes

  set -f
  # shellcheck disable=SC2086
  set -- $user_options -cp "$classpath" "$@"
  for property in "java.library.path=${native:-}" "java.security.properties=${security:-}" "java.io.tmpdir=$temporary"; do
    case $asked in
      *"-D${property%%=*}="*) ;;
      *) [ -z "${property#*=}" ] || set -- "-D$property" "$@" ;;
    esac
  done
  [ -z "${defaults:-}" ] || set -- "-XX:Flags=$defaults" "$@"
  # shellcheck disable=SC2086
  set -- $options "-Dbalsa.locale=$own_locale" "-Dbalsa.launcher=$0" -Xlog:disable "-Xlog:$log:stderr" "$@"
  if [ -n "$room" ]; then
    # The log of the training looks like that of a server in trouble, so only its end is shown, and only if it failed.
    "$java" "$create=$room/archive" "$@" >"$room/log" 2>&1 && mv "$room/archive" "$archive" && exit
    tail -n 5 "$room/log" >&2
    exit 1
  fi
  [ -n "$has_archive" ] || [ ! -r "$archive" ] || set -- "$use=$archive" "$@"
  exec "$java" "$@"
}
