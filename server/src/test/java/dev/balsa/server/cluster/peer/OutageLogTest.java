package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.logging.LogTap;
import io.grpc.Status;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** While a member is down, the others say so once, and then at long intervals. */
class OutageLogTest {

  private static final Status REFUSED =
      Status.UNAVAILABLE.withCause(
          new ConnectException("finishConnect(..) failed: Connection refused: /10.0.0.2:2380"));

  private final LogTap tap =
      new LogTap(
          RemoteMember.class.getName(),
          line ->
              (line.getLevel() + " " + line.getParameters()[0])
                  .replace(" peer-id=b peer-urls=http://b:2380", ""));
  private long seconds;
  private final OutageLog log =
      new OutageLog(0xb, List.of("http://b:2380"), () -> TimeUnit.SECONDS.toNanos(seconds));

  @AfterEach
  void closeTap() {
    tap.close();
  }

  private void refuseUntil(long end) {
    for (; seconds < end; seconds++) {
      log.notOpened(REFUSED);
    }
  }

  @Test
  void aRestartIsNoWarning() {
    log.lost(Status.OK, false);
    log.lost(Status.CANCELLED, false);
    refuseUntil(59);
    log.connected(false);
    assertEquals(List.of("INFO peer has stopped", "INFO connected to peer"), tap.lines);
  }

  @Test
  void aMemberThatStaysAwayIsAWarningAfterAMinuteAndThenEveryTen() {
    log.lost(Status.CANCELLED, true);
    refuseUntil(1_000);
    assertEquals(
        List.of(
            "INFO peer has stopped",
            "WARNING cannot reach peer error=Connection refused for=60s",
            "WARNING cannot reach peer error=Connection refused for=660s"),
        tap.lines);
  }

  @Test
  void aMemberThatNeverStartsIsAWarningAfterAMinute() {
    refuseUntil(100);
    assertEquals(
        List.of(
            "INFO cannot reach peer error=Connection refused",
            "WARNING cannot reach peer error=Connection refused for=60s"),
        tap.lines);
  }

  @Test
  void aCrashIsOneWarningAtOnce() {
    log.lost(PeerStream.SILENT, false);
    log.lost(PeerStream.SILENT, false);
    refuseUntil(600);
    assertEquals(List.of("WARNING cannot reach peer error=peer stopped responding"), tap.lines);
  }

  @Test
  void aMemberThatReturnsWithABadCertificateIsAWarningAtOnce() {
    log.lost(Status.OK, false);
    refuseUntil(5);
    log.notOpened(Status.UNAVAILABLE.withCause(new SSLHandshakeException("bad certificate")));
    assertEquals("WARNING cannot reach peer error=bad certificate for=5s", tap.lines.get(1));
  }

  @Test
  void addressesThatFailInDifferentWaysCauseOneWarningInTenMinutes() {
    while (seconds < 700) {
      log.notOpened(Status.UNAVAILABLE.withCause(new SSLHandshakeException("bad certificate")));
      refuseUntil(seconds + 5);
    }
    assertEquals(
        List.of(
            "WARNING cannot reach peer error=bad certificate",
            "WARNING cannot reach peer error=bad certificate for=600s"),
        tap.lines);
  }
}
