package dev.balsa.jepsen.live.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.ApiResponseConverter;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes without a pause through the Java client, which has all endpoints and chooses among them by
 * itself. The writes are part of the history.
 */
public final class FailoverWriter implements AutoCloseable {
  private static final int CLIENT = 99;

  private final BalsaClient client;
  private final Journal journal;
  private final CompletableFuture<Tally> tally;
  private volatile boolean stopped;

  /** The number of requests, and the errors of those that failed. */
  public record Tally(int requests, List<String> failures) {}

  /** Starts writing; endpoints are given as {@code host:port}. */
  public FailoverWriter(List<String> endpoints, Journal journal) {
    this.client = BalsaClient.connect(endpoints.toArray(String[]::new));
    this.journal = journal;
    tally =
        CompletableFuture.supplyAsync(this::write, work -> new Thread(work, "failover").start());
  }

  private Tally write() {
    List<String> failures = new ArrayList<>();
    int requests = 0;
    while (!stopped) {
      Request put = Request.Put.of("failover", "failover/" + requests++);
      ApiRequestConverter.Call call = ApiRequestConverter.call(put);
      HistoryRecorder.Call record = journal.recorder().invoke(CLIENT, "any", put);
      try {
        record.answered(
            ApiResponseConverter.reply(client.raw().write(call.method(), call.message()).await()));
      } catch (BalsaException e) {
        record.unknown("failed");
        failures.add(e.toString());
      }
    }
    return new Tally(requests, failures);
  }

  /** Waits for the current request, and sends no more. */
  public Tally stop() {
    stopped = true;
    return tally.join();
  }

  @Override
  public void close() {
    stopped = true;
    client.close();
  }
}
