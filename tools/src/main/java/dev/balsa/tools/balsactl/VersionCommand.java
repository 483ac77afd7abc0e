package dev.balsa.tools.balsactl;

import dev.balsa.server.bootstrap.Versions;
import dev.balsa.server.platform.env.Build;
import picocli.CommandLine.Command;

/** The command {@code balsactl version}. */
@Command(name = "version", description = "Prints the version of balsactl and of its API.")
final class VersionCommand extends CtlCommand {

  @Override
  public Integer call() {
    terminal().println("balsactl version: " + Versions.balsa());
    terminal().println("API version: 3.7");
    terminal().println("Git SHA: " + Build.CURRENT.commit());
    terminal().println("Commit date: " + Build.CURRENT.commitDate());
    return 0;
  }
}
