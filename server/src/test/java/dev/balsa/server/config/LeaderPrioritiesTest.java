package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderPrioritiesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                  | 1
          0                   | 0
          010                 | 10
          west=5              | 1
          west=5, east = 2,   | 2
          east=2,m1=0         | 0
          west=5,3            | 3
          """)
  void aMemberTakesThePriorityOfItsNameOrElseOfItsZone(String text, int expected) {
    assertEquals(expected, LeaderPriorities.parse(text).of("m1", "east"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -1             | a number from 0 to 1000
          1001           | a number from 0 to 1000
          high           | a number from 0 to 1000
          east:2         | such as zone-a=2
          =2             | such as zone-a=2
          east=          | such as zone-a=2
          1,2            | only one number
          east=1,east=2  | east is named twice
          """)
  void aMistakeIsNamed(String text, String words) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> LeaderPriorities.parse(text))
            .getMessage();
    assertTrue(message.contains(words), message);
  }
}
