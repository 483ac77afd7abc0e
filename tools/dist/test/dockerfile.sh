# Sourced by the image test: executes the Dockerfile instructions that we use, like `docker build`. A stage's root file system is
# $room/stage-NAME; the last stage's ENV, USER, WORKDIR and CMD are left in $variables, $user, $workdir and $command.

# Makes the root file system of a base image.
base_image() { # image dir
  case $1 in
    debian:*)
      cp -a "$room/debian" "$2"
      ;;
    *-jdk) # the installed JDK, at the path that these images use
      cp -a "$room/debian" "$2"
      mkdir -p "$2/opt/java/openjdk" "$2$jdk"
      mount --bind "$jdk" "$2$jdk" # some of its files are links to elsewhere in it
      mount --bind "$jdk" "$2/opt/java/openjdk"
      for dir in /etc/java-*-openjdk; do
        [ ! -d "$dir" ] || { mkdir -p "$2$dir" && mount --bind "$dir" "$2$dir"; }
      done
      variables="$variables JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:$path"
      ;;
    *) fail "unsupported base image: $1" ;;
  esac
}

path=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

build_image() { # Dockerfile context
  sed -e '/^ *#/d' "$1" | sed -e ':a' -e '/\\$/N; s/ *\\\n */ /; ta' -e '/^$/d' >"$room/steps"
  while read -r step words <&3; do
    case $step in
      FROM)
        # These JVMs do not run long enough to gain from the optimizing compiler.
        variables="PATH=$path JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1" user=0:0 workdir=/
        set -- $words "$2"
        stage=$room/stage-final
        [ "${2:-}" != AS ] || stage=$room/stage-$3
        for last; do :; done
        base_image "$1" "$stage"
        set -- Dockerfile "$last"
        prepare_root "$stage"
        ;;
      ADD)
        mkdir -p "$stage${words#* }"
        for archive in "$2"/${words% *}; do
          tar -xzf "$archive" -C "$stage${words#* }"
        done
        ;;
      COPY)
        from=${words%% *}
        words=${words#* }
        mkdir -p "$(dirname "$stage${words#* }")"
        cp -a "$room/stage-${from#--from=}${words% *}" "$stage${words#* }"
        ;;
      RUN)
        chroot "$stage" env -i $variables sh -c "cd $workdir && $words" >"$room/run.log" 2>&1 ||
          fail "RUN $words: $(tail -n 20 "$room/run.log")"
        ;;
      ENV) variables="$variables $words" ;;
      USER) user=$words ;;
      WORKDIR) workdir=$words ;;
      CMD) command=$words ;;
      VOLUME | EXPOSE | STOPSIGNAL) ;;
      *) fail "unsupported instruction: $step" ;;
    esac
  done 3<"$room/steps"
}
