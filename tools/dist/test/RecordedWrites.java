import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Tls;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Writes new keys until it is killed, and prints one line for each: {@code ok} or {@code failed},
 * the key, and the time in seconds. Arguments: the endpoints; with TLS and users also the
 * authority's certificate and the password of root.
 */
final class RecordedWrites {

  private RecordedWrites() {}

  public static void main(String[] args) throws InterruptedException {
    BalsaClient.Builder builder =
        BalsaClient.builder().endpoints(args[0].split(",")).requestTimeout(Duration.ofSeconds(5));
    if (args.length > 1) {
      builder.tls(Tls.trusting(Path.of(args[1]))).user("root", args[2]);
    }
    try (BalsaClient client = builder.build()) {
      for (long number = 0; ; number++) {
        String key = "load/" + number;
        try {
          client.kv().put(key, "value").await();
          System.out.println("ok " + key + " " + System.currentTimeMillis() / 1_000);
        } catch (BalsaException e) {
          System.out.println("failed " + key + " " + System.currentTimeMillis() / 1_000 + " " + e);
        }
        Thread.sleep(100);
      }
    }
  }
}
