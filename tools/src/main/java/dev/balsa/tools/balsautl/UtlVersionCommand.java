package dev.balsa.tools.balsautl;

import dev.balsa.server.bootstrap.Versions;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code balsautl version}. */
@Command(name = "version", description = "Prints the version of balsautl and of its API.")
final class UtlVersionCommand implements Runnable {

  @Mixin private OutputFlags output;

  @Override
  public void run() {
    PrintWriter out = output.out();
    out.println("balsautl version: " + Versions.balsa());
    out.println("API version: 3.7");
    out.flush();
  }
}
