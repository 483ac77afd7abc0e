package dev.balsa.client.engine.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.engine.call.TicketPolicy.Answer;
import dev.balsa.client.engine.call.TicketPolicy.Decision;
import dev.balsa.client.engine.call.TicketPolicy.Renewal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rule for tickets, as a table. Times are milliseconds. */
class TicketPolicyTest {

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
      # last,      age,    renewal,        left,  resumed, waits, asks
      NONE,        0,      NONE,           10000, false,   true,  true
      NONE,        0,      ENDS_IN_TIME,   10000, false,   true,  false
      NONE,        0,      OUTLASTS_WRITE, 100,   false,   false, false
      TICKET,      2000,   NONE,           10000, false,   false, false
      TICKET,      14999,  NONE,           10000, false,   false, false
      TICKET,      15000,  NONE,           10000, false,   false, true
      TICKET,      29999,  ENDS_IN_TIME,   10000, false,   false, false
      TICKET,      30000,  NONE,           10000, false,   true,  true
      TICKET,      30000,  ENDS_IN_TIME,   10000, false,   true,  false
      TICKET,      30000,  NONE,           10000, true,    false, true
      NOT_YET,     999,    NONE,           10000, false,   false, false
      NOT_YET,     1000,   NONE,           10000, false,   false, true
      NOT_YET,     2000,   NONE,           10000, false,   true,  true
      TIMED_OUT,   0,      NONE,           401,   true,    true,  true
      TIMED_OUT,   0,      ENDS_IN_TIME,   401,   true,    true,  false
      TIMED_OUT,   0,      NONE,           400,   true,    false, false
      TIMED_OUT,   0,      OUTLASTS_WRITE, 401,   false,   false, false
      UNSUPPORTED, 59999,  NONE,           10000, false,   false, false
      UNSUPPORTED, 60000,  NONE,           10000, false,   false, true
      UNSUPPORTED, 120000, NONE,           10000, false,   true,  true
      """)
  void aWriteWaitsOnlyIfTheLastAnswerIsOfNoUse(
      Answer last,
      long age,
      Renewal renewal,
      long left,
      boolean resumed,
      boolean waits,
      boolean asks) {
    assertEquals(
        new Decision(waits, asks),
        TicketPolicy.decide(last, age * 1_000_000, renewal, left * 1_000_000, resumed));
  }
}
