package dev.balsa.tools.localcluster;

import java.io.PrintWriter;

/** Prints lines to the terminal, each with the name of its source. Thread-safe. */
record MemberTerminal(PrintWriter out, boolean coloured) {
  private static final String RESET = "\u001b[0m";
  private static final String BOLD = "\u001b[1m";
  private static final String RED = "\u001b[31m";
  private static final String YELLOW = "\u001b[33m";
  private static final String[] MEMBERS = {
    "\u001b[36m", "\u001b[32m", "\u001b[35m", "\u001b[34m", "\u001b[96m", "\u001b[92m", "\u001b[95m"
  };
  private static final int NAME_CHARS = 7;

  /** Prints a member's log line; the level determines the colour. */
  void member(int member, ShownLine line) {
    String text =
        switch (line.level()) {
          case "warn" -> paint(YELLOW, line.text());
          case "error", "fatal", "panic" -> paint(RED, line.text());
          default -> line.text();
        };
    print(MEMBERS[(member - 1) % MEMBERS.length], "m" + member, text);
  }

  /** Prints a message about the cluster. */
  void info(String text) {
    print(BOLD, "cluster", text);
  }

  /** Prints a problem with the cluster. */
  void warn(String text) {
    print(RED, "cluster", paint(RED, text));
  }

  private void print(String colour, String name, String text) {
    String padded = name + " ".repeat(Math.max(0, NAME_CHARS - name.length()));
    synchronized (out) {
      out.println(paint(colour, padded + " |") + " " + text);
      out.flush();
    }
  }

  private String paint(String colour, String text) {
    return coloured ? colour + text + RESET : text;
  }
}
