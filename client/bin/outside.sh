# Sourced by the commands that build applications outside the checkout. They set $here to the checkout and $work to a temporary
# directory. Publishes the jars of `mvn -DskipTests package` to $work/published and to $maven, a separate local Maven repository.
# The user's own repository is not changed; downloads are kept in target for the next run.
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$here/pom.xml" | head -1)
published=$work/published
maven=$here/client/target/outside/maven
# These builds end too soon to gain from the JVM's optimizing compiler.
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}"

publish() { # ARTIFACT POM [DIRECTORY OF ITS TARGET]
  local place=$published/dev/balsa/$1/$version
  mkdir -p "$place"
  cp "$here/$2" "$place/$1-$version.pom"
  [ -z "${3:-}" ] || cp "$here/$3/target/$1-$version.jar" "$place"
}
publish balsa pom.xml
publish balsa-bom client/bom/pom.xml
for each in raft wal mvcc watch client server; do publish "balsa-$each" "$each/pom.xml" "$each"; done
publish balsa-client-libraries client/libraries/pom.xml client/libraries
publish balsa-raft-node raft/node/pom.xml raft/node
publish balsa-spring-boot-starter client/spring-boot-starter/pom.xml client/spring-boot-starter

# The commands share this repository, so only one may run at a time.
mkdir -p "$maven/dev" "$HOME/.m2/repository"
exec 8>"$maven/../lock"
! command -v flock >/dev/null || flock 8
cp -asn "$HOME/.m2/repository/." "$maven"
rm -rf "$maven/dev/balsa"
cp -r "$published/dev/balsa" "$maven/dev"
