package dev.balsa.server.bootstrap;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Versions of Balsa and of the software it runs on. */
public final class Versions {

  private Versions() {}

  /** Returns the version of Balsa that the build recorded. */
  public static String balsa() {
    try (InputStream in =
        Versions.class.getResourceAsStream("/dev/balsa/server/version.properties")) {
      Properties properties = new Properties();
      properties.load(in);
      return properties.getProperty("balsa");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the output of {@code --version}; its first line is the one that tools made for etcd
   * parse.
   *
   * @param apiVersion the etcd version that is reported to clients
   */
  public static String render(String apiVersion) {
    return "etcd Version: "
        + apiVersion
        + "\nBalsa Version: "
        + balsa()
        + "\nJava Version: "
        + System.getProperty("java.vm.version")
        + "\nOS/Arch: "
        + System.getProperty("os.name")
        + "/"
        + System.getProperty("os.arch")
        + "\n";
  }
}
