package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import java.util.List;
import org.junit.jupiter.api.Test;

/** balsactl writes to neither of two clusters. */
class TwoClustersCommandTest {

  @Test
  void aChangeIsRefusedIfAnAliasAndAFlagNameDifferentClusters() {
    try (EmbeddedBalsa one = EmbeddedBalsa.builder().listen().start();
        EmbeddedBalsa two = EmbeddedBalsa.builder().listen().start()) {
      String alias = one.endpoints().getFirst();
      String flag = two.endpoints().getFirst();
      List<EmbeddedBalsa> both = List.of(one, two);
      both.forEach(each -> each.client().kv().put("k", "kept").await());

      for (Output refused :
          List.of(
              new Ctl(alias + "," + flag).balsactl("", "defrag"),
              new Ctl(alias + "," + flag).balsactl("", "defrag", "--cluster"),
              new Ctl(alias + "," + flag).balsactl("", "move-leader", "1"),
              new Ctl(alias + "," + flag).balsactl("", "del", "k"),
              new Ctl(alias).balsactl("", "--endpoints", flag, "del", "k"),
              new Ctl(alias).balsactl("", "del", "k", "--endpoints", flag))) {
        assertEquals(1, refused.exit(), refused.toString());
        assertTrue(refused.err().contains(alias) && refused.err().contains(flag), refused.err());
      }

      both.forEach(each -> assertTrue(each.client().kv().get("k").await().isPresent()));
    }
  }
}
