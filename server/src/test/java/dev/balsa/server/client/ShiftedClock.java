package dev.balsa.server.client;

import dev.balsa.client.env.SystemEnvironment;
import java.time.Instant;

/** The environment of a client whose wall clock starts at a chosen time. */
final class ShiftedClock extends SystemEnvironment {

  private final long offsetMillis;

  ShiftedClock(Instant now) {
    offsetMillis = now.toEpochMilli() - super.wallMillis();
  }

  @Override
  public long wallMillis() {
    return super.wallMillis() + offsetMillis;
  }
}
