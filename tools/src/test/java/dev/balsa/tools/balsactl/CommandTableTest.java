package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Command lines with their exit code, standard output and standard error: the findings of {@link
 * GeneratedLinesTest}, kept without etcd's programs.
 *
 * <p>In the table, a line may begin with variables; {@code ''} is an empty argument, the text after
 * {@code <} is the input, and {@code …} stands for any text.
 */
class CommandTableTest {

  private static final Path TABLE = Path.of("src/test/resources/etcdctl/table.txt");

  @Test
  void everyLineHasItsResult(@TempDir Path directory) throws IOException {
    List<String> wrong = new ArrayList<>();
    try (CommandedServer server = CommandedServer.balsa(directory.resolve("server"))) {
      Ctl ctl = new Ctl(server.endpoint());
      String table =
          Files.readString(TABLE)
              .replace("$HERE", ctl.endpoint())
              .replace("$PORT", ctl.endpoint().substring(ctl.endpoint().indexOf(':')))
              .replace("$DOWN", "127.0.0.1:" + Ports.free())
              .replace("$ID", ctl.balsactl("", "member", "list").out().split(",", 2)[0])
              .replace("$DIR", Files.createDirectory(directory.resolve("empty")).toString());
      for (String row :
          table.lines().filter(line -> line.contains(" => ") && !line.startsWith("#")).toList()) {
        String[] lineAndResult = row.replace("\\n", "\n").split(" => ", 2);
        String[] expected = lineAndResult[1].split(" ?\\| ?", 3);
        Output output = run(ctl, lineAndResult[0]);
        if (output.exit() != Integer.parseInt(expected[0])
            || !matches(expected[1], output.out())
            || !matches(expected[2], output.err())) {
          wrong.add(row + "\n  " + output);
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  private static Output run(Ctl ctl, String line) {
    String[] wordsAndInput = line.split(" < ", 2);
    Map<String, String> variables = new HashMap<>(Map.of("ETCDCTL_ENDPOINTS", ctl.endpoint()));
    variables.put("ETCDCTL_COMMAND_TIMEOUT", "1m"); // the first request may find a busy machine
    List<String> words = new ArrayList<>();
    for (String word : wordsAndInput[0].split(" ", -1)) {
      if (word.matches("[A-Z_]+=.*")) {
        variables.put(word.split("=", 2)[0], word.split("=", 2)[1]);
      } else {
        words.add(word.equals("''") ? "" : word);
      }
    }
    return ctl.startExactly(variables, wordsAndInput.length > 1 ? wordsAndInput[1] : "", words)
        .end();
  }

  private static boolean matches(String expected, String printed) {
    String text = expected.isEmpty() || expected.equals("…") ? expected : expected + "\n";
    String pattern =
        Stream.of(text.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
    return Pattern.compile(pattern, Pattern.DOTALL).matcher(printed).matches();
  }
}
