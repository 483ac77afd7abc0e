package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lines of a transaction are read like the commands themselves. */
class TxnLinesTest {

  private static final String ALL = "accounts/1\na\njobs/1\nj\nold/1\no\n";

  @AutoClose private static EmbeddedBalsa server;
  private static Ctl ctl;

  @BeforeAll
  static void start() {
    server = EmbeddedBalsa.builder().listen().start();
    ctl = new Ctl(server.endpoints().get(0));
  }

  @BeforeEach
  void fill() {
    assertEquals(0, ctl.balsactl("", "del", "", "--prefix").exit());
    assertEquals(0, requests("put accounts/1 a\nput jobs/1 j\nput old/1 o").exit());
  }

  private static Output requests(String lines) {
    return ctl.balsactl("\n" + lines + "\n\n\n", "txn");
  }

  private static String stored() {
    return ctl.balsactl("", "get", "", "--prefix").out();
  }

  @Test
  void aFlagWithAValueIsNoKey() {
    assertEquals("SUCCESS\n\n1\n", requests("del --prefix=true old/").out());
    assertEquals("accounts/1\na\njobs/1\nj\n", stored());
  }

  @Test
  void aRequestHasAllFlagsOfItsCommandAndNoneOfTheLineBefore() {
    assertEquals("SUCCESS\n\nOK\n", requests("put old/1 --ignore-value --lease 0").out());
    assertEquals(
        "SUCCESS\n\nold/1\n\n\njobs/1\nj\n\n",
        requests("get '' --from-key --order DESCEND --limit=1 --keys-only\nget jobs/1\nget j")
            .out());
    assertEquals(ALL, stored());
  }

  @Test
  void anUnknownFlagIsNeitherAKeyNorAValue() {
    for (String line :
        List.of(
            "del --prefx old/",
            "put k --nonsense",
            "del -p z",
            "del \"--prefx\" z",
            "put k -Xmx1g",
            "get k --prev-kv")) {
      Output output = requests(line);
      assertEquals(3, output.exit(), line);
      assertTrue(output.err().startsWith("Error: invalid txn request: " + line), output.err());
    }
    assertEquals(ALL, stored());
  }

  @Test
  void wordsAreSplitAndUnquotedAsInEtcdctl() {
    Map.of(
            "'k' 'v \\n'", "v \\n",
            "k \"\\u00e9\\303\\251\\xc3\\xa9\\t\\U0001F600\"", "ééé\t😀",
            "k Århus", "Århus",
            "k -5", "-5",
            "-- k --prefix", "--prefix",
            "k {\"a\":\"b c\"}", "{\"a\":\"b c\"}",
            "k ''", "")
        .forEach(
            (words, value) ->
                assertEquals(
                    "SUCCESS\n\nOK\n\nk\n" + value + "\n",
                    requests("put " + words + "\nget k").out()));
  }

  @Test
  void aQuoteThatIsNotClosedIsRefused() {
    for (String line : List.of("put k \"some te", "put k \"a\\\"")) {
      assertEquals(3, requests("del old/1\n" + line).exit(), line);
    }
    assertEquals(ALL, stored());
  }

  @Test
  void comparisonsTakeAnyTextOfAnyLength() {
    String key = "k".repeat(100_000);
    assertEquals(0, ctl.balsactl("", "put", key, "Århus").exit());
    for (String value : List.of("\"Århus\"", "\"\\u00c5rhus\"", "`Århus`")) {
      String input = "value(\"" + key + "\") = " + value + "\n\n\n\n";
      assertEquals(new Output(0, "SUCCESS\n", ""), ctl.balsactl(input, "txn"));
    }
  }

  @Test
  void quotesInsideAWordAreStored() {
    Map.of(
            "\"{\"a\":\"b\"}\"", "{\"a\":\"b\"}",
            "\"a\".b", "\"a\".b",
            "'a','b'", "'a','b'",
            "'90s", "'90s",
            "5\"", "5\"")
        .forEach(
            (words, value) ->
                assertEquals(
                    new Output(0, "SUCCESS\n\nOK\n\nk\n" + value + "\n", ""),
                    requests("put k " + words + "\nget k")));
  }

  @Test
  void aTransferWhoseInputIsCutOffAnywhereIsNotCommitted() {
    String whole =
        """
        value("accounts/1") = "a"

          put accounts/1 "900"
          put accounts/2 100

          get accounts/1

        """;
    for (int length = 0; length < whole.length(); length++) {
      Output output = ctl.balsactl(whole.substring(0, length), "txn");
      assertEquals(ALL, stored(), length + ": " + output);
      assertEquals(3, output.exit());
      assertTrue(output.err().contains("the input ended early"), length + ": " + output);
    }
    assertEquals(new Output(0, "SUCCESS\n\nOK\n\nOK\n", ""), ctl.balsactl(whole, "txn"));
  }
}
