package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import java.util.List;
import java.util.function.Function;

/**
 * Issues and verifies the tokens of logged-in users. Thread-safe.
 *
 * <p>State in memory follows from the log: every member updates its tokens when it applies a
 * log-in, a password change or the removal of a user. The default methods are right for stateless
 * tokens.
 */
public interface TokenProvider {

  /** No log-ins: callers can only be authenticated by certificates. */
  TokenProvider NONE =
      new TokenProvider() {
        @Override
        public String issue(String user, long authRevision, String kept) {
          throw new TokenException(EtcdError.AUTH_FAILED);
        }

        @Override
        public Caller callerOf(String token, long authRevision) {
          return null;
        }
      };

  /**
   * The first part of a token, which the index of the log entry completes: random letters, or empty
   * if tokens are not kept in memory.
   */
  default String newPrefix() {
    return "";
  }

  /**
   * Issues the token for a client.
   *
   * @param kept the token passed to {@link #assign}; empty if there was none
   * @throws TokenException if this member cannot issue tokens
   */
  String issue(String user, long authRevision, String kept);

  /** Assigns a token to a user who logs in. Any thread. */
  default void assign(String user, String token) {}

  /**
   * Assigns a token whose log-in has a time in the log, which may be long past. Any thread.
   *
   * @param expiresMillis when the token expires on the members that have applied the log-in at once
   */
  default void assign(String user, String token, long expiresMillis) {}

  /** Revokes all tokens of a user. */
  default void revoke(String user) {}

  /**
   * Makes this member refuse a token until it restarts. The log has no entry that ends one token,
   * so other members accept it until it expires. A signed token cannot be ended: a user who logs in
   * twice within a second may get the same one.
   *
   * @return whether the token was valid, and is refused from now on
   */
  default boolean endHere(String token) {
    return false;
  }

  /** Revokes all tokens. */
  default void clear() {}

  /**
   * The caller that a token belongs to.
   *
   * @param authRevision the current auth revision
   * @return null if the token is invalid
   */
  Caller callerOf(String token, long authRevision);

  /** Whether a token shows that it was issued, by any member, after this member's start. */
  default boolean isIssuedSinceStart(String token) {
    return false;
  }

  /**
   * The log index that this member must apply before it can know a token; 0 if it already knows it
   * or never will.
   */
  default long knownFrom(String token) {
    return 0;
  }

  /** An estimate of the heap that the assigned tokens take. */
  default long heapBytes() {
    return 0;
  }

  /** Counts as a use of the token, if that is valid. */
  default void prolong(String token) {}

  /** What the {@link TokenTable} has to record for a log-in with this prefix. */
  default List<TokenUse> usesOfLogIn(String user, String prefix) {
    return List.of();
  }

  /**
   * Removes and returns uses of valid tokens that the table should learn of; one entry's worth.
   *
   * @param table returns the last use of the token with a digest; null if it has none
   */
  default List<TokenUse> takeUses(Function<ByteString, TokenUse> table) {
    return List.of();
  }

  /** Accepts a token from the table, unless it has expired. Any thread. */
  default void restore(String token, TokenUse last) {}
}
