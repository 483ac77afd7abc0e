package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import java.io.IOException;

/** Checks the golden files of {@link RecordFormatTest} on whatever class path it is given. */
public final class GoldenRecords {

  private GoldenRecords() {}

  /** Throws if a record is stored or read differently. Needs no server. */
  public static void main() throws IOException {
    try (BalsaClient client = BalsaClient.connect("127.0.0.1:" + Ports.free())) {
      RecordFormatTest.assertGoldenFiles(client.kv());
    }
  }
}
