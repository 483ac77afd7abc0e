package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A command that logs in at two servers says which of them has refused. */
class TwoLoginsTest {

  @AutoClose private final EmbeddedBalsa cluster = withPassword("new");
  @AutoClose private final EmbeddedBalsa restored = withPassword("old");
  private final String here = cluster.endpoints().get(0);
  private final String there = restored.endpoints().get(0);

  private static EmbeddedBalsa withPassword(String password) {
    return EmbeddedBalsa.builder()
        .flag("root-password", password)
        .flag("bcrypt-cost", "4")
        .listen()
        .start();
  }

  private static Output run(String endpoint, String input, String line) {
    return new Ctl(endpoint).balsactl(input, line.split(" ", -1));
  }

  private static void assertRefusedBy(String server, Output output) {
    assertEquals(UserError.BAD_CONNECTION, output.exit(), output::toString);
    assertTrue(output.err().contains("authentication failed"), output::toString);
    assertTrue(output.err().contains(server + " has refused the login"), output::toString);
  }

  @Test
  void undoNamesTheServerAndItsAdviceWorks() {
    assertEquals(0, run(there, "", "put lost found --user root:old").exit());
    String undo = "undo lost -y --from-server " + there + " --user root:";
    assertRefusedBy(here, run(here, "", undo + "old"));
    Output refused = run(here, "", undo + "new");
    assertRefusedBy(there, refused);
    assertTrue(refused.err().contains("--user root user passwd root"), refused::toString);

    assertEquals(0, run(there, "new\n", "--user root:old user passwd root").exit());
    assertEquals(0, run(here, "", undo + "new").exit());
    assertEquals("lost\nfound\n", run(here, "", "get lost --user root:new").out());
  }

  @Test
  void makeMirrorNamesTheServer() {
    String mirror = "make-mirror " + there + " --user root:%s --dest-user root:%s";
    assertRefusedBy(there, run(here, "", mirror.formatted("new", "new")));
    assertRefusedBy(here, run(here, "", mirror.formatted("old", "old")));
  }
}
