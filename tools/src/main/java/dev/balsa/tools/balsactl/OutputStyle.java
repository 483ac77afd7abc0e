package dev.balsa.tools.balsactl;

import java.util.Locale;

/**
 * The flags that vary an output format.
 *
 * @param hex whether bytes and IDs are hexadecimal
 * @param etcd whether output and strictness are those of etcdctl 3.7 where ours differ
 */
record OutputStyle(boolean hex, boolean etcd) {

  /** A client may choose a negative ID, which etcdctl reads back only with its sign. */
  String leaseId(long id) {
    return etcd && id < 0
        ? String.format(Locale.ROOT, "-%015x", -id)
        : String.format(Locale.ROOT, "%016x", id);
  }
}
