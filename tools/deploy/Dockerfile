# The server with a minimal Java runtime. Build it from the root of the project:
#
#   mvn -q -DskipTests package && docker build -f tools/deploy/Dockerfile -t balsa:0.4.0 .
#
# On macOS and Windows, add -Ddist.platform=linux-x86_64 or -Ddist.platform=linux-aarch_64 to the Maven command.
#
# Tags are semantic versions (balsa:0.4.0, balsa:0.1, never only "latest"), so that a deployment names the version it runs.
FROM eclipse-temurin:25-jdk AS build

ADD target/balsa-*.tar.gz /opt/
RUN processor=$(uname -m | sed s/aarch64/aarch_64/) \
 && ls /opt/balsa-*/native/*_epoll_$processor.so >/dev/null 2>&1 \
 || { echo "The archive is for another platform: run mvn -q -DskipTests -Ddist.platform=linux-$processor package" >&2; exit 1; }
RUN mv /opt/balsa-* /opt/balsa \
 && jlink --output /opt/balsa/java --no-header-files --no-man-pages \
      --add-modules java.logging,java.management,java.naming,java.net.http,java.xml,jdk.jfr,jdk.management,jdk.naming.dns,jdk.unsupported

# Class archives for this Java shorten the start of the server and of health checks.
ENV JAVA_HOME=/opt/balsa/java
RUN /opt/balsa/java/bin/java -Xshare:dump >/dev/null \
 && /opt/balsa/bin/balsa archive-classes \
 && /opt/balsa/bin/balsactl archive-classes

FROM debian:bookworm-slim

COPY --from=build /opt/balsa /opt/balsa

# The server runs as an ordinary user. The root group may write its directories, for platforms that assign an arbitrary user ID.
RUN groupadd --gid 10001 balsa \
 && useradd --uid 10001 --gid balsa --no-create-home --home-dir /var/lib/balsa --shell /usr/sbin/nologin balsa \
 && install -d -o balsa -g root -m 0770 /var/lib/balsa /backups /etcd-data \
 && ln -s /opt/balsa/bin/balsa /opt/balsa/bin/balsactl /opt/balsa/bin/balsautl /usr/local/bin/ \
 && ln -s /opt/balsa/bin/balsa /usr/local/bin/etcd \
 && ln -s /opt/balsa/bin/balsactl /usr/local/bin/etcdctl \
 && ln -s /opt/balsa/bin/balsautl /usr/local/bin/etcdutl

USER 10001:10001
WORKDIR /var/lib/balsa
ENV JAVA_HOME=/opt/balsa/java
# Scripts read the first variable. The second keeps it from conflicting with a --data-dir in the command.
# The dot tells the server that the value is the image's, and not the operator's.
ENV ETCD_DATA_DIR=/var/lib/./balsa
ENV BALSA_DEFAULT_DATA_DIR=/var/lib/balsa
# With this, a join secret or --balsa-insecure opens the client port to other machines. Without them, it stays on loopback.
ENV BALSA_CONTAINER=true
VOLUME /var/lib/balsa
EXPOSE 2379 2380
STOPSIGNAL SIGTERM

# CMD instead of ENTRYPOINT, as in etcd's images: `docker run balsa:0.4.0 etcd --name m1 ...` runs the given command.
CMD ["/usr/local/bin/balsa"]
