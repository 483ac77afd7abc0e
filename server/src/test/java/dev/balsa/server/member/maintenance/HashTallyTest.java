package dev.balsa.server.member.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashTallyTest {
  /** Each word lists the members with one hash. 1, 2 and 3 vote, and 1 is asking. */
  @ParameterizedTest
  @CsvSource({
    "123, false, stays",
    "1 23, false, is rebuilt",
    "12 3, false, stays",
    "1 2 3, false, cannot tell",
    "1 2, false, cannot tell",
    "1 2456, false, cannot tell",
    "1456 23, false, is rebuilt",
    "123, true, is rebuilt",
    "12 3, true, cannot tell",
    "12, true, cannot tell"
  })
  void onlyAMajorityOfOtherVotersCondemnsAMember(String groups, boolean alarm, String expected) {
    HashTally tally =
        new HashTally(
            Arrays.stream(groups.split(" ", -1))
                .map(word -> word.chars().mapToObj(digit -> (long) (digit - '0')).toList())
                .toList(),
            List.of(1L, 2L, 3L));
    assertEquals(
        expected,
        tally.condemns(1, alarm).map(yes -> yes ? "is rebuilt" : "stays").orElse("cannot tell"));
  }
}
