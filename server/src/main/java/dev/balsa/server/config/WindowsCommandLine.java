package dev.balsa.server.config;

import java.util.ArrayList;
import java.util.List;

/** Splits a Windows command line into arguments, by the rules of Microsoft's C runtime. */
final class WindowsCommandLine {

  private WindowsCommandLine() {}

  static List<String> split(String line) {
    List<String> arguments = new ArrayList<>();
    StringBuilder argument = new StringBuilder();
    boolean started = false;
    boolean quoted = false;
    int backslashes = 0;
    int next = 0;
    while (next < line.length()) {
      char c = line.charAt(next++);
      if (!quoted && (c == ' ' || c == '\t')) {
        if (started) {
          arguments.add(argument.toString());
          argument.setLength(0);
        }
        started = false;
      } else if (c == '"') {
        started = true;
        // Backslashes escape only before a quotation mark: each other, and then the mark.
        argument.setLength(argument.length() - (backslashes + 1) / 2);
        if (backslashes % 2 == 1) {
          argument.append(c);
        } else if (quoted && line.startsWith("\"", next)) {
          argument.append(line.charAt(next++));
        } else {
          quoted = !quoted;
        }
      } else {
        started = true;
        argument.append(c);
      }
      backslashes = c == '\\' ? backslashes + 1 : 0;
    }
    if (started) {
      arguments.add(argument.toString());
    }
    return arguments;
  }
}
