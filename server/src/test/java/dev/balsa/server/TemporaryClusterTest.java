package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The revisions of a cluster on temporary storage, and so its fencing tokens, never repeat. */
class TemporaryClusterTest extends ServerCluster {

  private long revision(String name) {
    return server(name).memberApi().reads().view().revision();
  }

  @Test
  void theNextClusterBeginsAboveTheLastRevisionOfItsPredecessor() throws IOException {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1", "--balsa-ephemeral"));
    start("a", 0);
    put("a", "written");
    long last = revision("a");
    kill("a");
    wipe("a");

    start("a", 0);

    long first = revision("a");
    assertTrue(first > last, first + " after " + last);
    kill("a");
    start("a", 0);
    assertEquals(first, revision("a"), "a restart raises nothing");
  }

  @Test
  @Tag("extended")
  void noMemberServesBeforeTheRaiseAndALaterOneGetsIt() {
    flags.add("--balsa-ephemeral");
    startThree();
    start("d", 3);
    long first = revision("a");
    assertTrue(first > 1_000_000_000);
    assertEquals(
        List.of(first, first, first), List.of(revision("b"), revision("c"), revision("d")));
  }

  @Test
  void aTestClusterBeginsAtOne() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      BalsaClient client = balsa.client();
      client.kv().put("key", "value").await();
      assertEquals(2, client.kv().get("key").await().orElseThrow().modRevision());
    }
  }
}
