package dev.balsa.tools.upgrades;

import dev.balsa.embedded.EmbeddedBalsa;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** An application with an embedded member, which takes a server's flags and runs on any release. */
final class EmbeddedProgram {

  private EmbeddedProgram() {}

  public static void main(String[] flags) throws InterruptedException {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder();
    for (String flag : flags) {
      String name = flag.substring("--".length(), flag.indexOf('='));
      String value = flag.substring(flag.indexOf('=') + 1);
      switch (name) {
        case "data-dir" -> builder.directory(Path.of(value));
        case "balsa-join" -> builder.join(value.split(",", -1));
        default -> builder.flag(name, value);
      }
    }
    EmbeddedBalsa member = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(member::close));
    new CountDownLatch(1).await();
  }
}
