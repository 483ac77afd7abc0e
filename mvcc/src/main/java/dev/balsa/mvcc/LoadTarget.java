package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** The leases and the key index of a store while they are loaded, and the check of their size. */
final class LoadTarget {

  /** The keys of leases may take this fraction of the cache for lists, in addition. */
  private static final int CACHE_DIVISOR = 4;

  private final LeaseTable leases = new LeaseTable();
  private final StoreConfig config;
  private final Consumer<HeapUsage> heapCheck;
  private KeyIndex index;

  /** Loads the leases, without their keys. */
  LoadTarget(Backend backend, StoreConfig config, Consumer<HeapUsage> heapCheck) {
    this.config = config;
    this.heapCheck = heapCheck;
    backend.scan(Space.LEASE, null, null, this::addLease);
  }

  private boolean addLease(byte[] key, byte[] value) {
    Lease lease = Lease.parse(value);
    if (key.length != Long.BYTES || ByteBuffer.wrap(key).getLong() != lease.id()) {
      throw new MvccException(
          Kind.CORRUPT, "the record of lease " + PrintableBytes.of(key) + " is damaged");
    }
    leases.set(lease, Lease.stampIn(value), Lease.dateIn(value));
    checkHeap(0);
    return true;
  }

  /** Builds the index, to which keys may then be added and attached. */
  KeyIndex use(IndexBuilder builder) {
    index = builder.build(new Attachments(config.listedBytesMax() / CACHE_DIVISOR));
    leases.connect(index);
    return index;
  }

  KeyIndex index() {
    return index;
  }

  LeaseTable leases() {
    return leases;
  }

  /** Checks the heap before the index is built, of which so much exists. */
  void checkHeap(long indexBytes) {
    heapCheck.accept(new HeapUsage(indexBytes, 0, leases.heapBytes()));
  }

  void checkHeap() {
    heapCheck.accept(leases.heapUsage());
  }
}
