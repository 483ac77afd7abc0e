package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.programs.OutputLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The clients of a library in another language, whose driver executes lines concurrently.
 *
 * <pre>
 *  to the driver     ID CLIENT METHOD ARGUMENT...   a method of RealClient, or connect
 *  from the driver   ID ok COUNT CHECKSUM           the result, or the progress of a stream
 *                    ID error TEXT
 * </pre>
 */
final class DriverProcess implements RealClient.Factory {
  private static final Pattern REPLY = Pattern.compile("(\\d+) (?:ok (\\d+) (\\d+)|error (.*))");

  private final Process process;
  private final Writer requests;
  private final OutputLines output = new OutputLines(10);
  private final Map<Integer, StreamProgress> calls = new ConcurrentHashMap<>();
  private int clients;

  DriverProcess(String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("no_proxy", "127.0.0.1");
    process = builder.start();
    requests = process.outputWriter(UTF_8);
    output.follow(process, this::receive, () -> calls.values().forEach(call -> call.end(exit())));
  }

  private String exit() {
    return "the driver's exit: " + output.all();
  }

  /** Lines of any other form are the library's log. */
  private void receive(String line) {
    Matcher reply = REPLY.matcher(line);
    if (reply.matches()) {
      StreamProgress call = calls.get(Integer.valueOf(reply.group(1)));
      if (reply.group(4) == null) {
        call.advance(new Digest(Long.parseLong(reply.group(2)), Long.parseLong(reply.group(3))));
      } else {
        call.end(reply.group(4));
      }
    }
  }

  private synchronized StreamProgress send(int client, Object... words) {
    int id = calls.size();
    StreamProgress call = new StreamProgress();
    calls.put(id, call);
    try {
      requests.write(id + " " + client);
      for (Object word : words) {
        requests.write(" " + word);
      }
      requests.write('\n');
      requests.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(exit(), e);
    }
    return call;
  }

  @Override
  public synchronized CompletableFuture<RealClient> connect(List<String> endpoints) {
    DrivenClient client = new DrivenClient(clients++);
    return client
        .call("connect", String.join(",", endpoints), ChartCluster.PASSWORD)
        .thenApply(any -> client);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private final class DrivenClient implements RealClient {
    private final int number;

    DrivenClient(int number) {
      this.number = number;
    }

    private CompletableFuture<Digest> call(Object... words) {
      return send(number, words).reach(0);
    }

    @Override
    public CompletableFuture<?> put(String key, String value) {
      return call("put", key, value);
    }

    @Override
    public CompletableFuture<Digest> get(String key) {
      return call("get", key);
    }

    @Override
    public CompletableFuture<Digest> list(String prefix, boolean byValue) {
      return call("list", prefix, byValue);
    }

    @Override
    public StreamProgress watch(String prefix, long revision, boolean previousValues) {
      return send(number, "watch", prefix, revision, previousValues);
    }

    @Override
    public CompletableFuture<Long> lease(String key, int ttlSeconds) {
      return call("lease", key, ttlSeconds).thenApply(Digest::count);
    }

    @Override
    public CompletableFuture<?> renew(long lease) {
      return call("renew", lease);
    }

    @Override
    public StreamProgress keepAlive(long lease) {
      return send(number, "keepAlive", lease);
    }

    @Override
    public CompletableFuture<?> revoke(long lease) {
      return call("revoke", lease);
    }

    @Override
    public CompletableFuture<?> lock(String name) {
      return call("lock", name);
    }

    @Override
    public CompletableFuture<?> unlock() {
      return call("unlock");
    }

    @Override
    public CompletableFuture<?> recover() {
      return call("recover");
    }
  }
}
