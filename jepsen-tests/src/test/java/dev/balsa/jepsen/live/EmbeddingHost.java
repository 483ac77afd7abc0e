package dev.balsa.jepsen.live;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/** An application with an embedded member, which a test starts and kills as it does a server. */
final class EmbeddingHost {

  static final String KEEP_HISTORY = "--auto-compaction-retention=0";

  private EmbeddingHost() {}

  /** Writes a launcher that takes the server's flags and {@code BALSA_JAVA_OPTS}. */
  static Path launcherIn(Path directory) throws IOException {
    String script =
        "#!/bin/sh\nexec '%s' $BALSA_JAVA_OPTS -XX:+ExitOnOutOfMemoryError -cp '%s' %s \"$@\"\n"
            .formatted(ChildJvm.JAVA, ChildJvm.CLASS_PATH, EmbeddingHost.class.getName());
    Path launcher = Files.writeString(directory.resolve("host"), script);
    return Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
  }

  public static void main(String[] flags) throws InterruptedException {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder();
    if (Arrays.asList(flags).contains(KEEP_HISTORY)) {
      builder.flag("auto-compaction-retention", "0");
    }
    try (EmbeddedBalsa balsa =
        builder
            .directory(Path.of(value(flags, "--data-dir=")))
            .listen(URI.create(value(flags, "--listen-client-urls=")).getPort())
            .start()) {
      System.out.println("ready to serve client requests at " + balsa.endpoints());
      Thread.currentThread().join();
    }
  }

  private static String value(String[] flags, String prefix) {
    String flag = Arrays.stream(flags).filter(each -> each.startsWith(prefix)).findFirst().get();
    return flag.substring(prefix.length());
  }
}
