package dev.balsa.mvcc;

/**
 * The replicated data of a lease, without its expiry time.
 *
 * @param id never 0
 * @param ttlSeconds the granted time to live
 * @param remainingTtlSeconds the last checkpoint of the remaining time; 0 if there is none
 */
public record Lease(long id, long ttlSeconds, long remainingTtlSeconds) {

  /** The field of {@link LeaseTable#stamp}: the highest with a tag of one byte. etcd skips it. */
  private static final int STAMP_FIELD = 15;

  /** The field of {@link LeaseTable#date}. etcd and release 0.3.0 skip it. */
  private static final int DATE_FIELD = 14;

  static Lease parse(byte[] wire) {
    long id = 0;
    long ttl = 0;
    long remaining = 0;
    ProtoEncoding.Cursor cursor = new ProtoEncoding.Cursor(wire);
    while (!cursor.atEnd()) {
      int tag = (int) cursor.varint();
      switch (tag) {
        case 0x08 -> id = cursor.varint();
        case 0x10 -> ttl = cursor.varint();
        case 0x18 -> remaining = cursor.varint();
        default -> cursor.skip(tag & 7);
      }
    }
    return new Lease(id, ttl, remaining);
  }

  /** The stamp in the bytes of a lease; 0 if there is none. */
  static long stampIn(byte[] wire) {
    return numberIn(wire, STAMP_FIELD);
  }

  /** The date in the bytes of a lease; 0 if there is none. */
  static long dateIn(byte[] wire) {
    return numberIn(wire, DATE_FIELD);
  }

  private static long numberIn(byte[] wire, int field) {
    ProtoEncoding.Cursor cursor = new ProtoEncoding.Cursor(wire);
    while (!cursor.atEnd()) {
      int tag = (int) cursor.varint();
      if (tag == field << 3) {
        return cursor.varint();
      }
      cursor.skip(tag & 7);
    }
    return 0;
  }

  /** The bytes of {@code leasepb.Lease}. */
  byte[] wire(long stamp, long date) {
    byte[] wire =
        new byte
            [ProtoEncoding.fieldSize(id)
                + ProtoEncoding.fieldSize(ttlSeconds)
                + ProtoEncoding.fieldSize(remainingTtlSeconds)
                + ProtoEncoding.fieldSize(date)
                + ProtoEncoding.fieldSize(stamp)];
    int at = ProtoEncoding.putField(wire, 0, 1, id);
    at = ProtoEncoding.putField(wire, at, 2, ttlSeconds);
    at = ProtoEncoding.putField(wire, at, 3, remainingTtlSeconds);
    at = ProtoEncoding.putField(wire, at, DATE_FIELD, date);
    ProtoEncoding.putField(wire, at, STAMP_FIELD, stamp);
    return wire;
  }
}
