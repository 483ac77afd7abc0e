package dev.balsa.comparison.calls;

import dev.balsa.client.BalsaClient;
import dev.balsa.comparison.process.WorkDirectory;
import dev.balsa.comparison.table.MedianTable;
import dev.balsa.comparison.users.RecordCount;
import dev.balsa.comparison.users.User;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Measures the calls, and prints a table in Markdown. */
public final class CallTimes {

  private static final String USAGE =
      """
      usage: run calls [--records COUNT]
        --records  in the large map, 1000 or more; default: 1000000
      With the default, it takes about three minutes and 6 GB of memory.""";

  private static final int FEW = 1_000;
  private static final int WARM_UP_ROUNDS = 5;
  private static final int ROUNDS = 5;
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(130);

  /** A turn also ends when this is full. */
  private final long[] nanos = new long[100_000];

  private final Map<String, Application> columns = new LinkedHashMap<>();

  private CallTimes() {}

  /** Exits with 2 if the arguments are wrong. */
  public static void main(String[] args) throws IOException {
    OptionalInt count = RecordCount.parse(args, 1_000_000);
    if (count.isEmpty()) {
      boolean asked = List.of(args).contains("--help");
      (asked ? System.out : System.err).println(USAGE);
      System.exit(asked ? 0 : 2);
    }
    int many = count.getAsInt();
    WorkDirectory work = WorkDirectory.create();
    try (EmbeddedBalsa small = start(work, "small", FEW);
        EmbeddedBalsa large = start(work, "large", many);
        BalsaClient toSmall = BalsaClient.connect(small.endpoints().getFirst());
        BalsaClient toLarge = BalsaClient.connect(large.endpoints().getFirst())) {
      CallTimes times = new CallTimes();
      times.add("embedded", small.client(), FEW);
      times.add("embedded", large.client(), many);
      times.add("remote", toSmall, FEW);
      times.add("remote", toLarge, many);
      System.out.println(times.measure());
    }
    work.finish(false);
  }

  private static EmbeddedBalsa start(WorkDirectory work, String name, int records)
      throws IOException {
    EmbeddedBalsa member = EmbeddedBalsa.builder().directory(work.folder(name)).listen().start();
    try (BalsaClient loader = member.clientBuilder().requestTimeout(User.LOAD_TIMEOUT).build()) {
      Application.storeUsers(loader, records);
    }
    Application.registerInstances(member.client());
    return member;
  }

  private void add(String kind, BalsaClient client, int records) {
    String title = String.format(Locale.ROOT, "%s, %,d records, µs", kind, records);
    columns.put(title, new Application(client, records));
  }

  private MedianTable measure() {
    MedianTable table = new MedianTable();
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      MedianTable results = round < 0 ? new MedianTable() : table;
      for (String call : columns.values().iterator().next().calls().keySet()) {
        columns.forEach((title, each) -> results.add(call, title, micros(each.calls().get(call))));
      }
    }
    return table;
  }

  /** Returns the median time of a call in one turn. */
  private double micros(Supplier<?> call) {
    int count = 0;
    long began = System.nanoTime();
    for (long last = began; last - began < TURN_NANOS && count < nanos.length; count++) {
      call.get();
      nanos[count] = System.nanoTime() - last;
      last += nanos[count];
    }
    Arrays.sort(nanos, 0, count);
    return nanos[count / 2] / 1e3;
  }
}
