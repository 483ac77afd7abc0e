package dev.balsa.jepsen.requests;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Requires that members without calls count no more work than their open connections. */
final class AccountCheck {
  private static final String WORK = "balsa_memory_bytes{purpose=\"work\",state=\"used\"";
  private static final int CONNECTION_BYTES = 10 << 10;

  private AccountCheck() {}

  static void run(Session session) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + Limits.STALL.multipliedBy(2).toNanos();
    for (int member : session.members.running()) {
      Connection connection = session.members.connection(member);
      for (long left = excess(connection); left > 0; left = excess(connection)) {
        Violation.require(
            System.nanoTime() - deadline < 0,
            "member " + member + " still counts " + left + " bytes of work");
        Session.pause();
      }
    }
  }

  private static long excess(Connection member) throws IOException, InterruptedException {
    try (InputStream body =
        member
            .http("/metrics", null, Connection.Protocol.HTTP_1_1, Connection.User.NONE)
            .join()
            .body()) {
      String page = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return value(page, WORK) - CONNECTION_BYTES * value(page, "process_open_fds");
    }
  }

  /** 0 for a release that lacks the metric. */
  private static long value(String page, String series) {
    return (long)
        page.lines()
            .filter(line -> line.startsWith(series))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .sum();
  }
}
