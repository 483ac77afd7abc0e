package dev.balsa.client.engine.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.engine.connection.MemberLists.Before;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When member lists prove that two clusters answer. */
class MemberListsTest {

  private final List<MemberLists> lists = new ArrayList<>(Collections.nCopies(3, MemberLists.NONE));

  private void answer(int connection, Set<Long> members, Before before) {
    lists.set(connection, lists.get(connection).with(members, before));
  }

  private boolean showTwoClusters() {
    return lists.stream().anyMatch(one -> lists.stream().anyMatch(one::contradicts));
  }

  @Test
  void aMemberThatIsListedAfterItsRemovalProvesTwoClusters() {
    answer(0, Set.of(1L, 2L, 3L), Before.of(lists));
    answer(1, Set.of(3L), Before.of(lists));
    assertFalse(showTwoClusters());

    answer(0, Set.of(1L, 2L, 3L), Before.of(lists));

    assertTrue(showTwoClusters());
  }

  @Test
  void oneClusterNeverContradictsItselfHoweverItsMembersChangeAndItsAnswersOvertakeEachOther() {
    long seed = Long.getLong("fuzz.seed", System.nanoTime());
    Random random = new Random(seed);
    record Query(int connection, Before before, Set<Long> answer) {}
    List<Query> queries = new ArrayList<>();
    List<Long> members = new ArrayList<>(List.of(0L));
    for (long step = 1; step < 2_000; step++) {
      int action = random.nextInt(6);
      if (action == 0 && members.size() < 5) {
        members.add(step);
      } else if (action == 1 && members.size() > 1) {
        members.remove(random.nextInt(members.size()));
      } else if (action == 2 || queries.isEmpty()) {
        queries.add(new Query(random.nextInt(lists.size()), Before.of(lists), null));
      } else {
        Query query = queries.remove(random.nextInt(queries.size()));
        if (query.answer() == null) {
          queries.add(new Query(query.connection(), query.before(), new HashSet<>(members)));
        } else {
          answer(query.connection(), query.answer(), query.before());
          assertFalse(showTwoClusters(), "seed " + seed);
        }
      }
    }
  }
}
