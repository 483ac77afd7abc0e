package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ValueCodec;

/** A program that loads a cache whose values are larger than their records, and than its heap. */
final class OverflowingCache {

  private OverflowingCache() {}

  public static void main(String[] args) {
    try (BalsaClient client = BalsaClient.connect("127.0.0.1:" + args[0])) {
      ValueCodec<String> inflating = ValueCodec.ofText(text -> text, text -> text.repeat(10));
      client.kv().map("m/", inflating).cache().await().close();
    }
  }
}
