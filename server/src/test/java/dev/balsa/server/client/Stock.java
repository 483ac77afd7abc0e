package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;

/** The map that the tests of {@link SharedMap} use: numbers in decimal digits. */
final class Stock {

  private Stock() {}

  static SharedMap<Integer> of(BalsaClient client) {
    return client.kv().map("stock/", ValueCodec.ofText(String::valueOf, Integer::valueOf));
  }

  static Integer plusOne(String id, Integer old) {
    return old == null ? 1 : old + 1;
  }
}
