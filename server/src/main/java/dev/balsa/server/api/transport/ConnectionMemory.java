package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.Credentials;

/**
 * The memory of one connection's open calls with their requests, and of what is still arriving.
 *
 * <p>With authentication, a connection is anonymous until it presents a valid token or certificate.
 * Its calls are bound to be denied, so they have a small pool of their own. That does not hold for
 * log-ins and for tokens that another member has just issued: they may take half of the memory of
 * users. For the connection's event loop.
 */
final class ConnectionMemory {
  /** The most for an anonymous connection: about a hundred calls. */
  static final int ANONYMOUS_BYTES = 256 << 10;

  /** A few small calls are admitted whatever other connections hold. */
  private static final int GUARANTEED_BYTES = 8 << 10;

  private final Connections port;
  private final String commonName;

  /** The memory that this one is {@link #unverified} or the {@link #reserve} of; otherwise null. */
  private final ConnectionMemory owner;

  private final MemoryAccount.Pool identifiedPool;
  private MemoryAccount.Pool pool;
  private long heldBytes;
  private boolean identified;

  /** The latest credentials. */
  private Credentials presented = Credentials.NONE;

  /**
   * @param commonName the name in the client's certificate; null if there is none
   */
  ConnectionMemory(Connections port, String commonName) {
    this(port, commonName, null, port.memory().requests());
  }

  private ConnectionMemory(
      Connections port,
      String commonName,
      ConnectionMemory owner,
      MemoryAccount.Pool identifiedPool) {
    this.identifiedPool = identifiedPool;
    this.owner = owner;
    this.port = port;
    this.commonName = commonName;
    this.pool = port.memory().anonymous();
  }

  /** Memory for the calls that may identify this connection, which its others cannot keep out. */
  ConnectionMemory unverified() {
    return new ConnectionMemory(port, commonName, this, identifiedPool);
  }

  /** Memory for this connection's renewals and health checks, which no other calls can take. */
  ConnectionMemory reserve() {
    return new ConnectionMemory(port, commonName, this, port.memory().reserve());
  }

  FairSemaphore turns() {
    return port.turns(isAnonymous());
  }

  /** Whether clients should send little without being asked for it. */
  boolean isScarce() {
    return port.memory().requests().isHalfFull() || port.memory().unverified().isHalfFull();
  }

  /** Whether authentication is enabled, and the connection has shown no valid credentials. */
  boolean isAnonymous() {
    if (owner != null) {
      return owner.isAnonymous();
    }
    return !identified && port.authorizer() != null && !port.authorizer().isAuthDisabled();
  }

  /** Checks the token of a new call, which is null if it has none. */
  void identify(String token) {
    presented = new Credentials(token, commonName);
    if (isAnonymous()) {
      identified = port.authorizer().refusal(presented, CallAuthorizer.KNOWN) == null;
    }
  }

  /** Counts more bytes; false if the call that needs them has to be refused. */
  boolean tryHold(long bytes) {
    long total = heldBytes + bytes;
    if (total > GUARANTEED_BYTES && owner == null) {
      identify(presented.token()); // this member may have caught up with it
    }
    boolean anonymous = isAnonymous();
    boolean denied = anonymous && owner == null && !mayBeValid();
    use(
        denied
            ? port.memory().anonymous()
            : anonymous ? port.memory().unverified() : identifiedPool);
    if (total > GUARANTEED_BYTES
        && (!pool.hasRoom(heldBytes, bytes) || (denied && total > ANONYMOUS_BYTES))) {
      return false;
    }
    heldBytes = total;
    pool.add(bytes);
    return true;
  }

  /** Whether so much more could be held now. */
  boolean hasRoom(long bytes) {
    return pool.hasRoom(heldBytes, bytes);
  }

  /** Whether the token may be valid all the same: another member may have just issued it. */
  boolean mayBeValid() {
    return port.authorizer().isBehind(presented);
  }

  private void use(MemoryAccount.Pool right) {
    if (!right.equals(pool)) {
      pool.add(-heldBytes);
      right.add(heldBytes);
      pool = right;
    }
  }

  void release(long bytes) {
    heldBytes -= bytes;
    pool.add(-bytes);
  }

  /** The error for a refused call: the one that makes a client log in, if that would help. */
  EtcdError refusal() {
    return refusal(presented.token());
  }

  /** The same for a call with this token, which is null if it has none. */
  EtcdError refusal(String token) {
    Credentials own = new Credentials(token, commonName);
    EtcdError unknown =
        port.authorizer() == null || port.authorizer().isBehind(own)
            ? null
            : port.authorizer().refusal(own, CallAuthorizer.KNOWN);
    return unknown == null ? EtcdError.REQUEST_TOO_MANY_REQUESTS : unknown;
  }
}
