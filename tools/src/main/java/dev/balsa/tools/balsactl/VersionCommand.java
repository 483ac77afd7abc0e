package dev.balsa.tools.balsactl;

import dev.balsa.server.bootstrap.Versions;
import picocli.CommandLine.Command;

/** The command {@code balsactl version}. */
@Command(name = "version", description = "Prints the version of balsactl and of its API.")
final class VersionCommand extends CtlCommand {

  @Override
  public Integer call() {
    terminal().println("balsactl version: " + Versions.balsa());
    terminal().println("API version: 3.7");
    return 0;
  }
}
