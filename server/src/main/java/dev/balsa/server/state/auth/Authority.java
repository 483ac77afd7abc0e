package dev.balsa.server.state.auth;

import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Authenticates callers and checks their permissions, with the state that this member has applied.
 * Any thread; only assigning or restoring a token can wait, for a revocation.
 *
 * <pre>{@code
 * AuthSnapshot now = authority.snapshot();
 * if (now.isEnabled()) {
 *   Caller caller = authority.identify(credentials, now);   // null: invalid token
 *   EtcdError no = caller == null ? INVALID_AUTH_TOKEN : now.mayRead(caller, key, rangeEnd);
 * }
 * }</pre>
 */
public final class Authority {

  private final AuthState state;
  private final TokenProvider tokens;
  private final long startRevision;
  private final int bcryptCost;
  private final boolean cachesPasswords;
  private final RandomGenerator secrets;

  /** An authority with the password cache. */
  public Authority(AuthState state, TokenProvider tokens, int bcryptCost, RandomGenerator secrets) {
    this(state, tokens, bcryptCost, true, secrets);
  }

  /**
   * @param bcryptCost the bcrypt cost of a password hash, as a power of two
   * @param secrets source of salts and keys
   */
  public Authority(
      AuthState state,
      TokenProvider tokens,
      int bcryptCost,
      boolean cachesPasswords,
      RandomGenerator secrets) {
    this.state = state;
    this.tokens = tokens;
    this.startRevision = state.snapshot().revision();
    this.bcryptCost = bcryptCost;
    this.cachesPasswords = cachesPasswords;
    this.secrets = secrets;
  }

  /** Hashes a password for the log. Takes tens of milliseconds. */
  public String hash(String password) {
    return Passwords.hash(password, bcryptCost, newSecret(Passwords.SALT_BYTES));
  }

  /** Returns unpredictable bytes. */
  public byte[] newSecret(int length) {
    byte[] secret = new byte[length];
    synchronized (secrets) {
      secrets.nextBytes(secret);
    }
    return secret;
  }

  /** Whether a repeated log-in may skip bcrypt. */
  public boolean cachesPasswords() {
    return cachesPasswords;
  }

  /** See {@link Revocations#isUnrevoked}. */
  public boolean isUnrevoked(Caller caller) {
    return state.isUnrevoked(caller);
  }

  /** See {@link UserLifetimes#hasSameCredential}. */
  boolean hasSameCredential(Caller caller) {
    return state.hasSameCredential(caller);
  }

  /** The current users and roles. */
  public AuthSnapshot snapshot() {
    return state.snapshot();
  }

  /** Whether authentication is enabled. */
  public boolean isEnabled() {
    return state.snapshot().isEnabled();
  }

  /** Whether authentication is enabled, or has been disabled. */
  public boolean wasEverEnabled() {
    return state.wasEverEnabled();
  }

  /** The provider of tokens. */
  public TokenProvider tokens() {
    return tokens;
  }

  /** See {@link TokenProvider#takeUses}. */
  public List<TokenUse> takeTokenUses() {
    return state.takeUses();
  }

  /** See {@link AuthState#assignToken}. */
  public void assignToken(String user, String token) {
    state.assignToken(user, token);
  }

  /**
   * Authenticates a caller by their token, or else by their certificate.
   *
   * @param now tells whether authentication is enabled, and the auth revision of the result
   * @return null if the token is invalid
   */
  public Caller identify(Credentials credentials, AuthSnapshot now) {
    if (!now.isEnabled()) {
      return Caller.ANONYMOUS;
    } else if (credentials.token() != null) {
      Caller known = tokens.callerOf(credentials.token(), now.revision());
      if (known != null
          && known.revision() < now.revision()
          && outlivesItsRevision(credentials.token(), known)) {
        return new Caller(known.user(), now.revision());
      }
      return known == null && state.restoreToken(credentials.token())
          ? tokens.callerOf(credentials.token(), now.revision())
          : known;
    } else if (credentials.commonName() != null) {
      return new Caller(credentials.commonName(), now.revision());
    }
    return Caller.ANONYMOUS;
  }

  /**
   * A restore takes the auth revision back. So a token from before this member's start that names a
   * later revision may be older than a revocation, although its revision is higher.
   */
  private boolean outlivesItsRevision(String token, Caller caller) {
    return isUnrevoked(caller)
        && (caller.revision() == startRevision || tokens.isIssuedSinceStart(token));
  }

  /**
   * The log index that this member must apply before it can verify the caller's token; 0 if it
   * already can.
   */
  public long knownFrom(Credentials credentials) {
    return credentials.token() == null ? 0 : tokens.knownFrom(credentials.token());
  }

  /** A permission check. */
  @FunctionalInterface
  public interface AccessRule {
    /** Returns null if the caller has the permission, else the error. */
    EtcdError refusal(AuthSnapshot now, Caller caller);
  }

  /**
   * Runs a permission check for a caller: null if it is allowed, else the error. Everything is
   * allowed while authentication is disabled.
   */
  public EtcdError check(Credentials credentials, AccessRule rule) {
    AuthSnapshot now = snapshot();
    return now.isEnabled() ? check(credentials, now, rule) : null;
  }

  /**
   * Runs a permission check for a caller with the given users and roles, even if authentication is
   * disabled.
   */
  public EtcdError check(Credentials credentials, AuthSnapshot now, AccessRule rule) {
    return refusal(now, identify(credentials, now), rule);
  }

  /**
   * Refuses a token that is invalid or may have been revoked, whatever the rule. Applying an entry
   * does that only for keys, as in etcd, so administration depends on this check.
   *
   * @param caller null if the token is invalid
   */
  static EtcdError refusal(AuthSnapshot now, Caller caller, AccessRule rule) {
    if (caller == null) {
      return EtcdError.INVALID_AUTH_TOKEN;
    }
    return caller.isKnown() && now.isOutdated(caller)
        ? EtcdError.AUTH_OLD_REVISION
        : rule.refusal(now, caller);
  }
}
