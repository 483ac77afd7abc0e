package dev.balsa.tools.days;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The workloads of reads, writes, leases and locks, in which every request must succeed. */
final class RequestWorkloads {
  private final WorkloadContext context;

  RequestWorkloads(WorkloadContext context) {
    this.context = context;
  }

  /** One client sends 300 gets at once, and another 300 puts of 10 KB, which are then listed. */
  Workload.Round bursts() throws InterruptedException {
    RealClient reader = context.connect();
    RealClient writer = context.connect();
    String key = context.key(0);
    context.one("puts", writer.put(key, "value"));
    String value = "v".repeat(10_000);
    int burst = 300;
    return round -> {
      context.all(
          "gets", burst, i -> WorkloadContext.expect(Digest.of(key, "value"), reader.get(key)));
      context.all("puts", burst, i -> writer.put(context.key(round, i), value));
      expectList(reader, round, burst, value);
    };
  }

  /** A client sorts 100,000 values of 56 bytes, whose first 45 are equal. */
  Workload.Round sortedList() throws InterruptedException {
    List<Map.Entry<String, String>> pairs = new ArrayList<>();
    for (int i = 0; i < 100_000; i++) {
      long scattered = 10_000_000_000L + Integer.toUnsignedLong(i * 0x9e3779b1);
      pairs.add(Map.entry(context.key(i), "v".repeat(45) + scattered));
    }
    context.publisher.create(pairs);
    pairs.sort(Map.Entry.comparingByValue());
    Digest sorted = Digest.of(pairs);
    RealClient client = context.connect();
    return round ->
        context.one("lists", WorkloadContext.expect(sorted, client.list(context.key(), true)));
  }

  /** A client renews 200 leases at once, and then revokes 50 of them. */
  Workload.Round leases() throws InterruptedException {
    RealClient client = context.connect();
    List<Long> leases = context.all("grants", 200, i -> client.lease(context.key(0, i), 3600));
    return round -> {
      context.all("renewals", leases.size(), i -> client.renew(leases.get(i)));
      expectList(client, 0, leases.size(), "");
      context.all("revocations", 50, i -> client.revoke(leases.remove(leases.size() - 1)));
      expectList(client, 0, leases.size(), "");
    };
  }

  /** A client keeps 50 short leases alive. */
  Workload.Round keepAlive() throws InterruptedException {
    RealClient client = context.connectToAll(1).get(0);
    List<Long> leases =
        context.all("grants", 50, i -> client.lease(context.key(0, i), context.leaseSeconds));
    List<StreamProgress> renewals =
        context.open(leases.size(), i -> client.keepAlive(leases.get(i)));
    return round -> {
      context.all(
          "keep-alives", leases.size(), i -> renewals.get(i).reach(renewals.get(i).count() + 1));
      expectList(client, 0, leases.size(), "");
    };
  }

  /** A client holds a lock through the event; then nine others queue for it and take turns. */
  Workload.Round locks() throws InterruptedException {
    List<RealClient> clients = context.connectToAll(10);
    RealClient holder = clients.remove(0);
    String name = context.key() + "lock";
    context.one("locks", holder.lock(name));
    return round -> {
      AtomicInteger holders = new AtomicInteger(1);
      List<CompletableFuture<?>> turns = new ArrayList<>();
      for (RealClient client : clients) {
        turns.add(client.lock(name).thenComposeAsync(any -> takeTurn(client, holders)));
      }
      context.one("unlocks", writeAndUnlock(holder, holders));
      context.all("turns", turns.size(), turns::get);
      context.one("locks", holder.lock(name));
    };
  }

  private CompletableFuture<?> takeTurn(RealClient client, AtomicInteger holders) {
    if (holders.incrementAndGet() > 1) {
      throw new WorkloadFailure("the lock has two holders");
    }
    return writeAndUnlock(client, holders);
  }

  private CompletableFuture<?> writeAndUnlock(RealClient client, AtomicInteger holders) {
    return client
        .put(context.key(0), "guarded")
        .thenRun(holders::decrementAndGet)
        .thenComposeAsync(any -> client.unlock());
  }

  private void expectList(RealClient client, int group, int keys, String value)
      throws InterruptedException {
    Digest all =
        Digest.of(
            IntStream.range(0, keys)
                .mapToObj(i -> Map.entry(context.key(group, i), value))
                .toList());
    context.one("lists", WorkloadContext.expect(all, client.list(context.key(group), false)));
  }
}
