package dev.balsa.tools.localcluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the user's input: a letter and a member's number. */
record TypedKeys(Actions actions) {
  private static final Pattern COMMAND = Pattern.compile("([a-z?])\\s*m?(\\d*)");

  static final String HELP =
      "type k 2 and Enter to kill m2, r 2 to restart it, w 2 to wipe its disk, a to add a member,"
          + " s for status, q to stop";

  /** Carries out the user's commands. */
  interface Actions {
    int members();

    void add() throws IOException;

    void wipe(int member) throws IOException;

    void kill(int member);

    void start(int member) throws IOException;

    void state();

    void quit();

    /** The member's number or the letter is invalid. */
    void help();
  }

  void readAll(InputStream in) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (!line.isBlank()) {
        typed(line.strip().toLowerCase(Locale.ROOT));
      }
    }
  }

  private void typed(String line) throws IOException {
    Matcher command = COMMAND.matcher(line);
    if (!command.matches()) {
      actions.help();
      return;
    }
    String number = command.group(2);
    int member = number.isEmpty() || number.length() > 1 ? 0 : Integer.parseInt(number);
    String letter = command.group(1);
    boolean missing = (member < 1 || member > actions.members()) && "krw".contains(letter);
    switch (missing ? "?" : letter) {
      case "q" -> actions.quit();
      case "s" -> actions.state();
      case "a" -> actions.add();
      case "w" -> actions.wipe(member);
      case "k" -> actions.kill(member);
      case "r" -> actions.start(member);
      default -> actions.help();
    }
  }
}
