package dev.balsa.tools.days;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The workloads in which every watch must deliver every event, once and in order. */
final class WatchWorkloads {
  private final WorkloadContext context;
  private final Publisher publisher;

  WatchWorkloads(WorkloadContext context) {
    this.context = context;
    this.publisher = context.publisher;
  }

  /** One client watches 300 prefixes. */
  Workload.Round manyWatches() throws InterruptedException {
    RealClient client = context.connect();
    long from = publisher.revision() + 1;
    List<StreamProgress> watches =
        context.open(300, i -> client.watch(context.key(i), from, false));
    return round -> {
      publisher.create(IntStream.range(0, watches.size()).mapToObj(i -> event(i, round)).toList());
      context.expectEvents(watches, i -> eventsUpTo(i, round));
    };
  }

  /** Each of 500 clients watches a prefix, and they all write at once. */
  Workload.Round manyClients() throws InterruptedException {
    List<RealClient> clients = context.connect(500);
    long from = publisher.revision() + 1;
    List<StreamProgress> watches =
        context.open(clients.size(), i -> clients.get(i).watch(context.key(i), from, false));
    return round -> {
      context.all("puts", clients.size(), i -> clients.get(i).put(context.key(i, round), "value"));
      context.expectEvents(watches, i -> eventsUpTo(i, round));
    };
  }

  private Map.Entry<String, String> event(int watch, int round) {
    return Map.entry(context.key(watch, round), "value");
  }

  private Digest eventsUpTo(int watch, int round) {
    return Digest.of(IntStream.rangeClosed(1, round).mapToObj(each -> event(watch, each)).toList());
  }

  /** A value of 300 KB, and then a small one, go to 200 watches of 20 clients. */
  Workload.Round fanOut() throws InterruptedException {
    List<StreamProgress> watches = watchAll(context.connect(20), 200, false);
    Digest.Builder events = new Digest.Builder();
    return round -> {
      publish(context.key(round, 0), "v".repeat(300_000), events);
      publish(context.key(round, 1), "small", events);
      context.expectEvents(watches, i -> events.build());
    };
  }

  /** A client lists 1,300 values of 300 bytes, and five watches catch up on their history. */
  Workload.Round catchUp() throws InterruptedException {
    RealClient client = context.connect();
    long from = publisher.revision() + 1;
    List<Map.Entry<String, String>> pairs = pairs(1_300, "v".repeat(300));
    for (int i = 0; i < 300; i++) {
      publisher.create(pairs.subList(i, i + 1));
    }
    publisher.create(pairs.subList(300, pairs.size()));
    Digest all = Digest.of(pairs);
    return round -> {
      context.one("lists", WorkloadContext.expect(all, client.list(context.key(), false)));
      context.expectEvents(
          context.open(5, i -> client.watch(context.key(), from, false)), i -> all);
    };
  }

  /** One client puts and gets values of up to 1.4 MB; another watches with previous values. */
  Workload.Round largeValues() throws InterruptedException {
    RealClient client = context.connect();
    List<StreamProgress> watches = watchAll(context.connect(1), 1, true);
    Digest.Builder events = new Digest.Builder();
    return round -> {
      String key = context.key(round);
      String previous = "";
      for (int bytes : List.of(1_000_000, 10, 70_000, 1_400_000, 10)) {
        String value = "v".repeat(bytes);
        context.one("puts", client.put(key, value));
        context.one("gets", WorkloadContext.expect(Digest.of(key, value), client.get(key)));
        events.add(key, value, previous);
        previous = value;
      }
      context.expectEvents(watches, i -> events.build());
    };
  }

  /** Twenty clients watch with previous values while 40,000 tiny keys are deleted at once. */
  Workload.Round largeDelete() throws InterruptedException {
    List<Map.Entry<String, String>> pairs = pairs(40_000, "v");
    publisher.create(pairs);
    List<StreamProgress> watches = watchAll(context.connect(20), 20, true);
    Digest all = Digest.of(pairs);
    return round -> {
      publisher.deletePrefix(context.key());
      context.expectEvents(watches, i -> all);
    };
  }

  /** Six clients that know all members watch ten writes a second, which go on through the event. */
  Workload.Round steadyWrites() throws InterruptedException {
    List<StreamProgress> watches = watchAll(context.connectToAll(6), 6, false);
    Digest.Builder events = new Digest.Builder();
    Future<?> writer =
        context.background.submit(
            () -> {
              for (int i = 0; ; i++) {
                synchronized (events) {
                  publish(context.key(0, i), "value", events);
                }
                TimeUnit.MILLISECONDS.sleep(100);
              }
            });
    return round -> {
      synchronized (events) {
        if (writer.isDone()) {
          throw new WorkloadFailure("the publisher has given up");
        }
        publish(context.key(round), "value", events);
        context.expectEvents(watches, i -> events.build());
      }
    };
  }

  /** Watches of all keys of the workload, spread over the clients. */
  private List<StreamProgress> watchAll(List<RealClient> clients, int count, boolean previousValues)
      throws InterruptedException {
    long from = publisher.revision() + 1;
    return context.open(
        count, i -> clients.get(i % clients.size()).watch(context.key(), from, previousValues));
  }

  private List<Map.Entry<String, String>> pairs(int count, String value) {
    return IntStream.range(0, count).mapToObj(i -> Map.entry(context.key(i), value)).toList();
  }

  private void publish(String key, String value, Digest.Builder events)
      throws InterruptedException {
    publisher.create(key, value);
    events.add(key, value);
  }
}
