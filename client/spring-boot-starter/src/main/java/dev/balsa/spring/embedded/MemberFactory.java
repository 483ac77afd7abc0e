package dev.balsa.spring.embedded;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.TrainingRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/** Starts the member that the properties describe. */
final class MemberFactory {

  private MemberFactory() {}

  static EmbeddedBalsa start(EmbeddedProperties properties, Binder binder, Optional<EarlyLog> log) {
    BackupChoice.require(properties, binder);
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().namesSpringProperties();
    if (properties.joins()) {
      builder.join(properties.join().toArray(String[]::new));
      log.ifPresent(builder::log); // only such a member waits for others
    }
    text(properties.directory()).map(Path::of).ifPresent(builder::directory);
    String temporary = OperatorProperties.get(binder, "temporary-directory", String.class);
    text(temporary).map(Path::of).ifPresent(builder::temporaryDirectory);
    Optional.ofNullable(properties.port()).ifPresent(builder::port);
    Optional.ofNullable(properties.clientPort()).ifPresent(builder::clientPort);
    text(properties.name()).ifPresent(builder::name);
    text(properties.clusterName()).ifPresent(builder::clusterName);
    Optional.ofNullable(properties.voters()).ifPresent(builder::voters);
    text(binder.bind("balsa.zone", String.class).orElse("")).ifPresent(builder::zone);
    text(OperatorProperties.get(binder, "leader-priority", String.class))
        .ifPresent(value -> builder.flag("balsa-leader-priority", value));
    Optional.ofNullable(OperatorProperties.get(binder, "finish-upgrade", Boolean.class))
        .ifPresent(builder::finishUpgrade);
    text(properties.joinSecret()).map(Path::of).ifPresent(builder::joinSecret);
    text(properties.joinSecretValue()).ifPresent(builder::joinSecretValue);
    if (properties.insecure()) {
      builder.insecure();
    }
    text(properties.encryptionKey()).map(Path::of).ifPresent(builder::encryptionKey);
    // As text, because a path would spoil the URL of a bucket.
    text(OperatorProperties.get(binder, "restore-from", String.class))
        .ifPresent(backup -> builder.flag("balsa-restore-from", backup));
    text(OperatorProperties.get(binder, "backup-identity", String.class))
        .map(Path::of)
        .ifPresent(builder::backupIdentity);
    secure(builder, properties.tls());
    Optional.ofNullable(properties.startTimeout()).ifPresent(builder::startTimeout);
    // Two sources may spell one flag differently. The one that takes precedence is bound first.
    new ArrayDeque<>(properties.flags().entrySet())
        .descendingIterator()
        .forEachRemaining(flag -> builder.flag(flag.getKey(), flag.getValue()));
    return properties.async() ? builder.startAsync() : builder.start();
  }

  /** Returns a member without files: Spring ends a training run without closing anything. */
  static EmbeddedBalsa startForTraining() {
    try {
      TrainingRun.run();
    } catch (IOException e) {
      throw new UncheckedIOException("the training run failed: " + e, e);
    }
    return EmbeddedBalsa.start();
  }

  private static void secure(EmbeddedBalsa.Builder builder, EmbeddedProperties.TlsFiles tls) {
    long given =
        Stream.of(tls.certificate(), tls.key(), tls.authority())
            .filter(StringUtils::hasText)
            .count();
    if (given == 3) {
      builder.tls(Path.of(tls.certificate()), Path.of(tls.key()), Path.of(tls.authority()));
    } else if (given > 0) {
      throw new IllegalArgumentException(
          "balsa.embedded.tls needs all of certificate, key and authority");
    }
  }

  private static Optional<String> text(String value) {
    return Optional.ofNullable(value).filter(StringUtils::hasText);
  }
}
