package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.bouncycastle.asn1.x509.Time;
import org.junit.jupiter.api.Test;

class CertificateTimeTest {

  private static final long YEAR_1950 = -631_152_000L;
  private static final long YEAR_9999 = 253_402_300_799L;

  @Property(tries = 300)
  void everySecondIsWrittenAsTheLibraryWritesADate(
      @ForAll @LongRange(min = YEAR_1950, max = YEAR_9999) long second) throws IOException {
    assertSame(Instant.ofEpochSecond(second));
  }

  @Test
  void theYearHasFourDigitsFrom2050On() throws IOException {
    assertSame(Instant.parse("2049-12-31T23:59:59Z"));
    assertSame(Instant.parse("2050-01-01T00:00:00Z"));
  }

  private static void assertSame(Instant moment) throws IOException {
    assertEquals(new Time(Date.from(moment)), CertificateMaker.time(moment));
  }
}
