package dev.balsa.client;

import java.util.List;

/**
 * Tells the keys of a queue, which are {@code name/lease}, from those of queues with longer names:
 * the lock {@code orders/7} does not concern the lock {@code orders}.
 */
final class QueueKeys {

  private QueueKeys() {}

  /** Leaves out the keys of other queues. */
  static List<KeyValue> own(List<KeyValue> found, Bytes prefix) {
    return found.stream().filter(each -> isOwn(each, prefix)).toList();
  }

  /** Whether a key with the prefix of a queue belongs to that queue. */
  static boolean isOwn(KeyValue found, Bytes prefix) {
    return found.key().from(prefix.size()).utf8().indexOf('/') < 0;
  }

  /** Reads the first key of a queue in the order of the request. */
  static Reply<GetResult> first(Kv kv, String name, Get ordered) {
    return (Reply<GetResult>)
        kv.get(ordered.limit(1))
            .thenCompose(
                found -> {
                  GetResult first = own(found, name);
                  return first.kvs().size() == found.kvs().size()
                      ? Reply.of(first)
                      : kv.get(ordered).thenApply(all -> own(all, name));
                });
  }

  private static GetResult own(GetResult found, String name) {
    return new GetResult(
        found.header(), own(found.kvs(), Bytes.of(name + "/")), found.more(), found.count());
  }
}
