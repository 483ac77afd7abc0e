package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last reported use of each simple token. A member looks here for a token that it has lost in a
 * restart, or that was only used on other members.
 *
 * <p>The table follows from the log alone, so its limit is part of cluster format 3. It has only
 * digests of the tokens, and backups omit it. Apply thread only, except for {@link #lastUse}.
 */
public final class TokenTable {

  /** Beyond this, the token that expires first is dropped, until its next use is reported. */
  static final int MAX_TOKENS = 16_384;

  private static final ByteString PREFIX = ByteString.copyFromUtf8("balsaToken/");

  private final Store store;
  private final Map<ByteString, TokenUse> byDigest = new ConcurrentHashMap<>();
  private final TreeSet<TokenUse> byExpiry =
      new TreeSet<>(
          Comparator.comparingLong(TokenUse::getExpiresMillis)
              .thenComparing(TokenUse::getDigest, ByteString.unsignedLexicographicalComparator()));

  TokenTable(Store store) {
    this.store = store;
  }

  /** Deletes the tokens from a restored store, which may lack their revocation. */
  public static void deleteFrom(Store store) {
    TokenTable table = new TokenTable(store);
    table.load();
    table.clear();
  }

  void load() {
    byDigest.clear();
    byExpiry.clear();
    store.scanAux(
        Space.META,
        (key, value) -> {
          if (ByteString.copyFrom(key).startsWith(PREFIX)) {
            add(parse(value));
          }
          return true;
        });
  }

  private static TokenUse parse(byte[] value) {
    try {
      return TokenUse.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the record of a token is damaged", e);
    }
  }

  /** Null if the token is unknown. Any thread. */
  TokenUse lastUse(ByteString digest) {
    return byDigest.get(digest);
  }

  /** Records a use, and drops the tokens that had expired by then. */
  void record(TokenUse use) {
    add(use);
    store.putAux(Space.META, keyOf(use), use.toByteArray());
    while (byExpiry.size() > MAX_TOKENS
        || (!byExpiry.isEmpty() && byExpiry.first().getExpiresMillis() < use.getUsedMillis())) {
      delete(byExpiry.first());
    }
  }

  void revoke(String user) {
    byExpiry.stream().filter(use -> use.getUser().equals(user)).toList().forEach(this::delete);
  }

  void clear() {
    List.copyOf(byExpiry).forEach(this::delete);
  }

  private void add(TokenUse use) {
    TokenUse earlier = byDigest.put(use.getDigest(), use);
    if (earlier != null) {
      byExpiry.remove(earlier);
    }
    byExpiry.add(use);
  }

  private void delete(TokenUse use) {
    byDigest.remove(use.getDigest());
    byExpiry.remove(use);
    store.deleteAux(Space.META, keyOf(use));
  }

  private static byte[] keyOf(TokenUse use) {
    return PREFIX.concat(use.getDigest()).toByteArray();
  }
}
