package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.Credentials;

/**
 * The memory of one connection's open calls with their requests, and of what is still arriving.
 *
 * <p>With authentication, a connection is anonymous until it presents a valid token or certificate.
 * Anonymous connections have a small pool of their own, so they take nothing from users. For the
 * connection's event loop.
 */
final class ConnectionMemory {
  /** The most for an anonymous connection: about a hundred calls. */
  static final int ANONYMOUS_BYTES = 256 << 10;

  /** A few small calls are admitted whatever other connections hold. */
  private static final int GUARANTEED_BYTES = 8 << 10;

  private final Connections port;
  private final String commonName;
  private MemoryPool pool;
  private long heldBytes;
  private boolean identified;

  /** The latest credentials, until the connection is identified. */
  private Credentials presented = Credentials.NONE;

  /**
   * @param commonName the name in the client's certificate; null if there is none
   */
  ConnectionMemory(Connections port, String commonName) {
    this.port = port;
    this.commonName = commonName;
    this.pool = port.anonymousMemory();
  }

  /** Memory of the same connection that is counted apart. */
  ConnectionMemory separate() {
    return new ConnectionMemory(port, commonName);
  }

  boolean isEmpty() {
    return heldBytes == 0;
  }

  /** Whether authentication is enabled, and the connection has shown no valid credentials. */
  boolean isAnonymous() {
    return !identified && port.authorizer() != null && !port.authorizer().isAuthDisabled();
  }

  /** Checks the token of a new call, which is null if it has none. */
  void identify(String token) {
    if (isAnonymous()) {
      presented = new Credentials(token, commonName);
      identified = port.authorizer().refusal(presented, CallAuthorizer.KNOWN) == null;
    }
  }

  /** Counts more bytes; false if the call that needs them has to be refused. */
  boolean tryHold(long bytes) {
    long total = heldBytes + bytes;
    if (total > GUARANTEED_BYTES) {
      identify(presented.token()); // this member may have caught up with it
    }
    boolean anonymous = isAnonymous();
    use(anonymous ? port.anonymousMemory() : port.userMemory());
    if (total > GUARANTEED_BYTES
        && (!pool.hasRoom(heldBytes, bytes)
            || (anonymous && total > ANONYMOUS_BYTES && !mayBeValid()))) {
      return false;
    }
    heldBytes = total;
    pool.add(bytes);
    return true;
  }

  /** Whether the token may be valid all the same: another member may have just issued it. */
  private boolean mayBeValid() {
    return port.authorizer().isBehind(presented);
  }

  private void use(MemoryPool right) {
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
    EtcdError unknown =
        isAnonymous() && !mayBeValid()
            ? port.authorizer().refusal(presented, CallAuthorizer.KNOWN)
            : null;
    return unknown == null ? EtcdError.REQUEST_TOO_MANY_REQUESTS : unknown;
  }
}
