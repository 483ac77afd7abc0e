package dev.balsa.tools.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The allowed dependencies between modules, and the libraries that a module may use. */
final class ModuleArrows implements Rule {

  private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?([\\w.]+);");
  private static final Pattern MENTION =
      Pattern.compile(
          "(?<!import )(?<!import static"
              + " )\\b(?:dev\\.balsa|io\\.grpc|com\\.google\\.protobuf|org\\.rocksdb)\\.[\\w.]+");

  /**
   * Package prefixes that a module's main code may use in addition to the JDK. Of raft, wal may
   * only use the value types.
   */
  private static final Map<String, List<String>> ALLOWED =
      Map.of(
          "raft", List.of("dev.balsa.raft", "org.agrona."),
          "wal",
              List.of(
                  "dev.balsa.wal",
                  "dev.balsa.raft.Entry",
                  "dev.balsa.raft.EntryType",
                  "dev.balsa.raft.HardState",
                  "dev.balsa.raft.Members",
                  "dev.balsa.raft.RestoredState",
                  "dev.balsa.raft.SnapshotMetadata",
                  "org.agrona."),
          "raft/node", List.of("dev.balsa.raft", "dev.balsa.wal", "org.agrona.", "org.jctools."),
          "mvcc", List.of("dev.balsa.mvcc", "org.rocksdb.", "org.agrona."),
          "watch", List.of("dev.balsa.watch", "dev.balsa.mvcc", "org.agrona."),
          "client",
              List.of(
                  "dev.balsa.client",
                  "dev.balsa.api",
                  "io.grpc.",
                  "com.google.",
                  "org.jspecify.",
                  // For the one class that only Spring Boot loads.
                  "org.springframework.boot.autoconfigure."),
          "client/spring-boot-starter",
              List.of(
                  "dev.balsa.spring",
                  "dev.balsa.client",
                  "dev.balsa.embedded",
                  // For the property that a misspelt name has meant.
                  "dev.balsa.api.EditDistance",
                  // For the interceptor that observes calls.
                  "dev.balsa.api.CallerContext",
                  // For the health check, to which a refusal is an answer.
                  "dev.balsa.api.ServerError",
                  // For errors that may quote a stored value.
                  "dev.balsa.api.RedactedException",
                  "dev.balsa.api.UnusableValueException",
                  "io.grpc.",
                  "org.springframework.",
                  "io.prometheus.metrics.model.",
                  "io.micrometer.",
                  // Only if the application has them, for JsonMaps.
                  "com.fasterxml.jackson.",
                  "tools.jackson.",
                  // Only if the application has them, to log early messages with their own time.
                  "ch.qos.logback.",
                  "org.apache.commons.logging.", // Spring's own logging
                  "org.slf4j."),
          "server",
              List.of(
                  "dev.balsa.server",
                  "dev.balsa.raft",
                  "dev.balsa.wal",
                  "dev.balsa.mvcc",
                  "dev.balsa.watch",
                  "dev.balsa.api",
                  "dev.balsa.client.dns",
                  "dev.balsa.client.pem",
                  "dev.balsa.client.tls",
                  "dev.balsa.client.x509",
                  "io.grpc.",
                  "io.opentelemetry.",
                  "io.prometheus.",
                  "com.google.",
                  "org.agrona.",
                  "org.jctools.",
                  "org.springframework.security.crypto.bcrypt.",
                  "org.bouncycastle.",
                  "org.jose4j.",
                  "org.snakeyaml.",
                  // Optional: backups in S3.
                  "software.amazon.awssdk."),
          "jepsen-tests",
              List.of(
                  "dev.balsa.jepsen",
                  "dev.balsa.server",
                  // The simulator implements disk, network and backend of a member, and reads its
                  // state.
                  "dev.balsa.raft.Entry",
                  "dev.balsa.raft.EntryType",
                  "dev.balsa.raft.Members",
                  "dev.balsa.raft.Message",
                  "dev.balsa.raft.MessageType",
                  "dev.balsa.raft.SnapshotMetadata",
                  "dev.balsa.raft.node",
                  "dev.balsa.wal",
                  "dev.balsa.mvcc",
                  "dev.balsa.watch",
                  "dev.balsa.client",
                  "dev.balsa.api",
                  "dev.balsa.programs",
                  "io.grpc.",
                  "com.google.",
                  "org.agrona.",
                  // Certificates for a cluster with TLS.
                  "org.bouncycastle.",
                  // The sweep also runs embedded members, and lets their allocations fail.
                  "dev.balsa.embedded",
                  "org.objectweb.asm.",
                  "picocli."));

  /** Additional prefixes for packages of the server with a public API. */
  private static final Map<String, List<String>> FOR_PROGRAMS =
      Map.of(
          "dev.balsa.embedded",
          List.of("dev.balsa.embedded", "dev.balsa.client", "org.jspecify."),
          "dev.balsa.testkit",
          List.of(
              "dev.balsa.testkit",
              "dev.balsa.embedded",
              "dev.balsa.client",
              "org.junit.jupiter.api",
              "org.junit.platform.commons.support"));

  private static final Map<String, List<String>> NEVER =
      Map.of(
          "raft",
              List.of(
                  "java.io.", "java.nio.file.", "java.net.", "java.time.", "java.util.concurrent."),
          "wal", List.of("java.net.", "java.util.concurrent.Executor", "java.time."),
          "watch", List.of("java.net.", "java.util.concurrent.Executor", "java.time."));

  @Override
  public List<Violation> check(SourceFile file) {
    List<Violation> violations = new ArrayList<>();
    if (file.isMain() && ALLOWED.containsKey(file.module())) {
      for (Pattern pattern : List.of(IMPORT, MENTION)) {
        Matcher matcher = pattern.matcher(file.code());
        while (matcher.find()) {
          String name = pattern == IMPORT ? matcher.group(1) : matcher.group();
          if (!mayUse(file.module(), name) && !isForPrograms(file.packageName(), name)) {
            violations.add(
                file.violation(
                    matcher.start(), "module " + file.module() + " must not depend on " + name));
          }
        }
      }
    }
    return violations;
  }

  private static boolean mayUse(String module, String name) {
    if (NEVER.getOrDefault(module, List.of()).stream().anyMatch(name::startsWith)) {
      return false;
    }
    return name.startsWith("java.")
        || name.startsWith("javax.")
        || name.startsWith("jdk.")
        || name.startsWith("com.sun.management.")
        || ALLOWED.get(module).stream().anyMatch(prefix -> covers(prefix, name));
  }

  private static boolean isForPrograms(String packageName, String name) {
    return FOR_PROGRAMS.getOrDefault(packageName, List.of()).stream()
        .anyMatch(prefix -> covers(prefix, name));
  }

  /**
   * A prefix only matches whole words: {@code dev.balsa.raft.Entry} does not match {@code
   * dev.balsa.raft.EntryBuffer}.
   */
  private static boolean covers(String prefix, String name) {
    return name.equals(prefix) || name.startsWith(prefix.endsWith(".") ? prefix : prefix + ".");
  }
}
