package dev.balsa.server.bootstrap;

import dev.balsa.server.platform.env.Build;

/** Versions of Balsa and of the software it runs on. */
public final class Versions {

  private Versions() {}

  /** Returns the version of Balsa that the build recorded. */
  public static String balsa() {
    return Build.CURRENT.version();
  }

  /**
   * Returns the output of {@code --version}; its first line is the one that tools made for etcd
   * parse. New lines go last, because scripts select lines by their position.
   *
   * @param apiVersion the etcd version that is reported to clients
   */
  public static String render(String apiVersion) {
    return "etcd Version: "
        + apiVersion
        + "\nBalsa Version: "
        + balsa()
        + "\nGit SHA: "
        + Build.CURRENT.commit()
        + "\nCommit Date: "
        + Build.CURRENT.commitDate()
        + "\nJava Version: "
        + System.getProperty("java.vm.version")
        + "\nOS/Arch: "
        + System.getProperty("os.name")
        + "/"
        + System.getProperty("os.arch")
        + "\n";
  }
}
