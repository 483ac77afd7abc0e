package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading, comparing and undoing old states, verified against a model with the full history. */
class MomentResolverTest {

  /** The state after the clock had advanced by this duration. */
  private record State(Duration at, long revision, TreeMap<String, String> keys) {}

  /** A server and its user, with a clock that the test advances. */
  private static final class World implements AutoCloseable {
    private final EmbeddedBalsa balsa =
        EmbeddedBalsa.builder().listen().breakable().flag("bcrypt-cost", "4").start();
    private final BalsaClient client = balsa.client();
    private final Instant start = Instant.now();
    private Duration at = Duration.ZERO;

    void passes(Duration time) {
      at = at.plus(time);
      balsa.faults().advanceClock(time);
    }

    String endpoint() {
      return balsa.endpoints().get(0);
    }

    Output run(String input, String... words) {
      Clock clock = Clock.offset(Clock.system(ZoneOffset.UTC), at);
      return new Ctl(endpoint(), clock).balsactl(input, words);
    }

    String ok(String... words) {
      Output output = run("", words);
      assertEquals(0, output.exit(), output.toString());
      return output.out();
    }

    /** A point in time between two steps, which are minutes apart. */
    String moment(Duration step) {
      return start.plus(step).plusSeconds(30).toString();
    }

    @Override
    public void close() {
      balsa.close();
    }
  }

  @Test
  void everyPointInTimeCanBeReadComparedAndRestored() {
    for (long seed : new long[] {1}) { // run more of them after changes to this code
      Random random = new Random(seed);
      try (World world = new World()) {
        List<State> states = new ArrayList<>();
        TreeMap<String, String> keys = new TreeMap<>();
        for (int step = 0; step < 60; step++) {
          long revision = change(world.client, keys, random);
          states.add(new State(world.at, revision, new TreeMap<>(keys)));
          if (random.nextInt(12) == 0) {
            world.balsa.faults().kill(world.balsa.member(0));
            world.balsa.faults().repair();
          }
          world.passes(Duration.ofMinutes(1 + random.nextInt(500)));
        }
        for (int i = 0; i < 6; i++) {
          State one = states.get(random.nextInt(states.size()));
          State other = states.get(random.nextInt(states.size()));
          String which = "seed " + seed + ", revisions " + one.revision + " and " + other.revision;
          assertEquals(text(one.keys), read(world, "--at", world.moment(one.at)), which);
          boolean inOrder = one.revision < other.revision;
          State older = inOrder ? one : other;
          State newer = inOrder ? other : one;
          String diff =
              world.ok(
                  "diff",
                  "k",
                  "--prefix",
                  "--from",
                  world.moment(older.at),
                  "--to=" + newer.revision);
          assertEquals(
              differences(older.keys, newer.keys), diff.substring(0, lastLine(diff)), which);
        }
        for (int i = 0; i < 2; i++) {
          State back = states.get(random.nextInt(states.size()));
          world.ok("undo", "--prefix", "k", "--yes", "--to", world.moment(back.at));
          assertEquals(text(back.keys), read(world), "seed " + seed);
          String again = world.ok("undo", "--prefix", "k", "--to", "" + back.revision);
          assertTrue(again.startsWith("nothing to undo"), again);
        }
      }
    }
  }

  @Test
  void undoToTheMistakeItselfSuggestsThePreviousRevision() {
    try (World world = new World()) {
      world.ok("put", "app/limit", "5");
      world.ok("put", "app/name", "shop");
      world.ok("del", "--prefix", "app/");
      for (String[] undo :
          new String[][] {
            {"undo", "--prefix", "app/", "--to", "4", "--yes"},
            {"undo", "--prefix", "app/", "--to=4"}
          }) {
        Output output = world.run("", undo);
        assertTrue(output.err().contains("the last change is revision 4"), output.toString());
        assertTrue(output.err().contains("balsactl undo --prefix app/ --to 3"), output.toString());
      }
      world.ok("undo", "--prefix", "app/", "--to", "3", "--yes");
      assertEquals("app/limit\n5\napp/name\nshop\n", world.ok("get", "--prefix", "app/"));
      Output again = world.run("", "undo", "--prefix", "app/", "--to", "3", "--yes");
      assertEquals("", again.err(), "what is done is no mistake");
    }
  }

  @Test
  void reportsAPointInTimeBeforeTheFirstChange() {
    try (World world = new World()) {
      world.passes(Duration.ofMinutes(1));
      world.ok("put", "k", "v");
      Output output = world.run("", "get", "k", "--at", "2d");
      assertEquals("", output.out());
      assertTrue(
          output
              .err()
              .startsWith("the store was empty at that time: its first change is revision 2 ("),
          output.toString());
    }
  }

  @Test
  void historyShowsTheUserWhenAuthenticationIsEnabled() {
    try (World world = new World()) {
      world.ok("put", "app/limit", "5");
      for (String user : List.of("root", "ann")) {
        world.ok("user", "add", user + ":p");
        world.ok("role", "add", user);
        world.ok("role", "grant-permission", user, "--prefix=true", "readwrite", "app/");
        world.ok("user", "grant-role", user, user);
      }
      long before = Long.parseLong(world.ok("history", "app/limit").split(" ", 2)[0]);
      world.ok("auth", "enable");
      world.ok("--user=ann:p", "put", "app/limit", "7");
      String lease = world.ok("--user=ann:p", "lease", "grant", "60").split(" ", -1)[1];
      world.ok("--user=ann:p", "put", "app/alive", "yes", "--lease=" + lease);
      world.ok("--user=root:p", "del", "app/limit");
      world.balsa.faults().kill(world.balsa.member(0));
      world.balsa.faults().repair();
      assertEquals(
          List.of(
              "root deleted app/limit",
              "ann created app/alive",
              "ann changed app/limit",
              "created app/limit"),
          world
              .ok("--user=ann:p", "history", "--prefix", "app/")
              .lines()
              .map(line -> line.substring(29).replaceAll(" \".*", ""))
              .toList());
      String diff = world.ok("--user=ann:p", "diff", "--prefix", "app/", "--from", "" + before);
      assertTrue(diff.startsWith("ann created app/alive yes\nroot deleted app/limit 5\n"), diff);
    }
  }

  @Test
  void diffWorksAndExplainsWhyWhenUsersCannotBeDetermined() {
    try (World world = new World()) {
      world.ok("put", "app/limit", "5");
      // Enough for the keys, but not for the member's description of itself.
      Output diff =
          new Ctl(world.endpoint()).balsactl("", "diff", "--from", "1", "--max-recv-bytes=120");
      assertTrue(diff.out().startsWith("created app/limit 5\n"), diff.toString());
      assertTrue(
          diff.err().matches("cannot determine who made the changes: .*RESOURCE_EXHAUSTED.*\n"),
          diff::toString);
    }
  }

  @Test
  void undoRecoversCompactedValuesFromARestoredServer() {
    try (World world = new World();
        World restored = new World()) {
      for (World each : List.of(world, restored)) {
        each.ok("put", "app/limit", "5");
        each.ok("put", "app/name", "shop");
        each.ok("put", "app/old", "1");
      }
      world.ok("del", "--prefix", "app/");
      world.ok("put", "app/name", "store"); // at a revision that also exists on the other server
      world.ok("put", "app/new", "1");
      world.ok("compaction", "7");
      restored.ok("del", "app/old");
      restored.ok("put", "app/last", "1");
      String requested = "undo --prefix app/ --from-server " + restored.endpoint();
      assertTrue(
          world.run("", requested.split(" ", -1)).out().contains("2 to restore, 1 to change back"));
      world.ok((requested + " --yes").split(" ", -1));
      assertEquals(
          "app/last\n1\napp/limit\n5\napp/name\nshop\n", world.ok("get", "--prefix", "app/"));
      world.ok((requested + " --to 4 --yes").split(" ", -1));
      assertEquals(
          "app/limit\n5\napp/name\nshop\napp/old\n1\n", world.ok("get", "--prefix", "app/"));
      for (String forgetful : List.of("undo app/ --to 7", "history app/", "diff app/ --from 7")) {
        assertTrue(world.run("", forgetful.split(" ", -1)).err().contains("--prefix"), forgetful);
      }
      assertTrue(world.run("", "undo", "app/").err().contains("such as --to 10m"));
    }
  }

  @Test
  @Needs(Program.ETCD)
  void againstEtcdPointsInTimeMustBeRevisions(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (CommandedServer etcd = CommandedServer.etcd(directory.resolve("etcd"))) {
      Ctl ctl = new Ctl(etcd.endpoint());
      for (String value : List.of("1", "2")) {
        assertEquals(0, ctl.balsactl("", "put", "key", value).exit());
      }
      assertEquals("key\n1\n", ctl.balsactl("", "get", "key", "--at", "2").out());
      assertEquals(
          "changed key 1 -> 2\n0 created, 1 changed, 0 deleted from revision 2 to revision 3\n",
          ctl.balsactl("", "diff", "key", "--from", "2").out());
      Output refused = ctl.balsactl("n\n", "undo", "key", "--to", "2");
      assertEquals(1, refused.exit());
      assertTrue(refused.err().contains("nothing was changed"), refused.err());
      assertEquals(0, ctl.balsactl("yes\n", "undo", "key", "--to", "2").exit());
      assertEquals("key\n1\n", ctl.balsactl("", "get", "key").out());
      String unknown = ctl.balsactl("", "get", "key", "--at", "1s").err();
      assertTrue(unknown.contains("specify a revision"), unknown);
    }
  }

  @Test
  void rejectsACompactedRevisionAndReportsTheOldestAvailable() {
    try (World world = new World()) {
      world.ok("put", "a", "1");
      world.passes(Duration.ofHours(1));
      world.ok("put", "a", "2");
      world.ok("put", "b", "1");
      assertEquals("a\n", world.ok("tree", "--at", "3"));
      world.ok("compaction", "3");
      for (String[] words :
          new String[][] {
            {"get", "a", "--at", "30m"},
            {"get", "a", "--rev", "2"},
            {"diff", "--from", "2"},
            {"undo", "a", "--to", "2", "--yes"}
          }) {
        String error = world.run("", words).err();
        assertTrue(
            error.matches(
                "(?s).*has been compacted.*reaches back to (revision )?3\\b.*20\\d\\d-.*"),
            error);
        assertTrue(error.contains("snapshot restore"), error);
      }
    }
  }

  @Test
  void aCompactedHistoryIsNotReportedAsEmpty() {
    try (World world = new World()) {
      world.ok("put", "app/limit", "5");
      world.ok("del", "app/limit");
      world.ok("put", "other", "1");
      assertEquals("", world.run("", "history", "--prefix", "never/").err());
      world.ok("compaction", "4");
      for (String[] words :
          new String[][] {
            {"history", "app/limit"},
            {"history", "--prefix", "app/"},
            {"undo", "--prefix", "app/", "--to", "4"}
          }) {
        String hint = world.run("", words).err();
        assertTrue(hint.contains("the history reaches back to revision 4 (20"), hint);
        assertTrue(hint.contains("snapshot restore"), hint);
      }
    }
  }

  @Test
  void rejectsAReversedDiffAndReportsBothRevisions() {
    try (World world = new World()) {
      world.ok("put", "a", "1");
      world.ok("put", "a", "2");
      Output refused = world.run("", "diff", "--from", "3", "--to", "2");
      assertEquals(128, refused.exit(), refused.toString());
      assertTrue(
          refused.err().contains("--from (revision 3) is later than --to (revision 2)"),
          refused.err());
    }
  }

  private static long change(BalsaClient client, NavigableMap<String, String> keys, Random random) {
    String key = "k/" + random.nextInt(40);
    String value = "v" + random.nextInt(5);
    switch (random.nextInt(4)) {
      case 0 -> {
        keys.subMap("k/1", "k/2").clear();
        return client.kv().delete(Delete.prefix("k/1")).await().header().revision();
      }
      case 1 -> {
        keys.put(key, value);
        keys.put("k/other", value);
        return client
            .kv()
            .commit(Txn.of(Put.of(key, value), Put.of("k/other", value)))
            .await()
            .header()
            .revision();
      }
      default -> {
        keys.put(key, value);
        return client.kv().put(key, value).await().revision();
      }
    }
  }

  private static String read(World world, String... when) {
    List<String> words = new ArrayList<>(List.of("get", "--prefix", "k"));
    words.addAll(List.of(when));
    return world.ok(words.toArray(String[]::new));
  }

  private static String text(Map<String, String> keys) {
    StringBuilder text = new StringBuilder();
    keys.forEach((key, value) -> text.append(key).append('\n').append(value).append('\n'));
    return text.toString();
  }

  private static int lastLine(String text) {
    return text.lastIndexOf('\n', text.length() - 2) + 1;
  }

  private static String differences(Map<String, String> before, Map<String, String> after) {
    TreeMap<String, String> lines = new TreeMap<>();
    before.forEach((key, value) -> lines.put(key, "deleted " + key + " " + value + "\n"));
    after.forEach(
        (key, value) -> {
          String old = before.get(key);
          lines.put(
              key,
              old == null
                  ? "created " + key + " " + value + "\n"
                  : old.equals(value) ? "" : "changed " + key + " " + old + " -> " + value + "\n");
        });
    return String.join("", lines.values());
  }
}
