package dev.balsa.tools.balsactl;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/** Reads a password from the terminal at the standard input, without echo. */
final class HiddenInput {

  private HiddenInput() {}

  /** The line that the user types; null at the end of the input. */
  @SuppressWarnings("SystemConsoleNull") // the launchers select the console that can be null
  static char[] read(String prompt) {
    Console console = System.console();
    try {
      return console == null ? withoutConsole(prompt) : console.readPassword("%s", prompt);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The JVM has no console if the output is redirected, as in {@code value=$(balsactl get k)}. */
  private static char[] withoutConsole(String prompt) throws IOException {
    Thread restore = new Thread(() -> stty("echo"), "balsactl-echo");
    Runtime.getRuntime().addShutdownHook(restore);
    stty("-echo");
    OutputStream err = new FileOutputStream(FileDescriptor.err);
    try {
      err.write(prompt.getBytes(StandardCharsets.UTF_8));
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      int octet = System.in.read();
      for (; octet >= 0 && octet != '\n'; octet = System.in.read()) {
        line.write(octet);
      }
      err.write('\n');
      return octet < 0 ? null : line.toString(StandardCharsets.UTF_8).toCharArray();
    } finally {
      stty("echo");
      Runtime.getRuntime().removeShutdownHook(restore);
    }
  }

  private static void stty(String setting) {
    try {
      ProcessBuilder stty = new ProcessBuilder("stty", setting).redirectInput(Redirect.INHERIT);
      if (stty.start().onExit().join().exitValue() != 0) {
        throw new IOException("failed to ask password: stty " + setting + " failed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
