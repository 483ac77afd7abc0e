package dev.balsa.server.storage.encryption;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The data keys of a member, decrypted. Immutable.
 *
 * @param generation as in {@link KeyRing}
 * @param current the id of the key for new data; 0 for plain text
 * @param plainText whether there may be data that is not encrypted
 * @param keys by id, the newest first
 */
record DataKeys(long generation, int current, boolean plainText, Map<Integer, byte[]> keys) {

  private static final int MAX_ID = 0xffffff;
  private static final byte[] RING = Hmac.bytes("balsa key ring");

  /** Keys with a new one, which is the current one from now on. */
  static DataKeys withNew(DataKeys before, boolean plainText, RandomGenerator random) {
    Map<Integer, byte[]> keys = new LinkedHashMap<>();
    byte[] fresh = new byte[KeyFile.KEY_BYTES];
    random.nextBytes(fresh);
    int id = 1 + random.nextInt(MAX_ID);
    while (before != null && before.keys().containsKey(id)) {
      id = 1 + random.nextInt(MAX_ID);
    }
    keys.put(id, fresh);
    if (before != null) {
      keys.putAll(before.keys());
    }
    return new DataKeys(next(before), id, plainText, keys);
  }

  private static long next(DataKeys before) {
    return before == null ? 1 : before.generation() + 1;
  }

  /** The same keys, none of which encrypts new data. */
  DataKeys disabled() {
    return new DataKeys(next(this), 0, true, keys);
  }

  /** The same keys, for a new ring. */
  DataKeys renewed() {
    return new DataKeys(next(this), current, plainText, keys);
  }

  /**
   * Wraps the keys with the operator's key.
   *
   * @throws KeyException unless all of them can be unwrapped again
   */
  KeyRing wrap(KeyWrapper wrapper) throws KeyException {
    List<KeyRing.Wrapped> wrapped = new ArrayList<>();
    try {
      for (Map.Entry<Integer, byte[]> key : keys.entrySet()) {
        wrapped.add(new KeyRing.Wrapped(key.getKey(), wrapper.id(), wrapper.wrap(key.getValue())));
      }
      // Only now, because a command may have a single slot, which each wrap overwrites.
      for (KeyRing.Wrapped key : wrapped) {
        if (!MessageDigest.isEqual(keys.get(key.id()), wrapper.unwrap(key.key()))) {
          throw new KeyException("unwrap did not return the key that was passed to wrap");
        }
      }
    } catch (KeyException e) {
      throw new KeyException(
          "cannot wrap a data key and unwrap it again, so nothing was changed: " + e.getMessage(),
          e);
    }
    KeyRing ring = new KeyRing(generation, current, plainText, wrapped, new byte[0]);
    return ring.withCheck(check(ring, keys.get(wrapped.get(0).id())));
  }

  /** The ring without all keys but the current one, which is its first. */
  KeyRing forgetOld(KeyRing ring) {
    KeyRing rest =
        new KeyRing(
            ring.generation() + 1, current, false, List.of(ring.keys().get(0)), new byte[0]);
    return rest.withCheck(check(rest, keys.get(current)));
  }

  /**
   * Unwraps the keys of a ring.
   *
   * @throws KeyException if the operator's key is another one, or the ring was changed
   */
  static DataKeys unwrap(KeyRing ring, KeyWrapper wrapper) throws KeyException {
    Map<Integer, byte[]> keys = new LinkedHashMap<>();
    for (KeyRing.Wrapped key : ring.keys()) {
      keys.put(key.id(), wrapper.unwrap(key.key()));
    }
    byte[] expected = check(ring, keys.get(ring.keys().get(0).id()));
    boolean hasCurrent = ring.current() == 0 || keys.containsKey(ring.current());
    if (!MessageDigest.isEqual(expected, ring.check()) || !hasCurrent) {
      throw new KeyException(
          (wrapper instanceof KeyCommand ? "the encryption command returned a wrong key, or " : "")
              + "the file "
              + KeyRing.NAME
              + " was changed by another program: restore it from a copy");
    }
    return new DataKeys(ring.generation(), ring.current(), ring.plainText(), keys);
  }

  private static byte[] check(KeyRing ring, byte[] firstKey) {
    return Hmac.of(Hmac.expand(firstKey, RING), ring.checked());
  }

  /** Derives a secret from a key; null if there is no key with this id. */
  byte[] derive(int id, byte[]... purpose) {
    byte[] key = keys.get(id);
    return key == null ? null : Hmac.expand(key, purpose);
  }

  /** The ids of all keys, the current one first. */
  List<Integer> ids() {
    return List.copyOf(keys.keySet());
  }
}
