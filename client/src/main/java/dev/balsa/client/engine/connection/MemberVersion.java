package dev.balsa.client.engine.connection;

import dev.balsa.api.StatusResponse;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The version of a connection's member, for the streams that outlast the connection's last call.
 * After a GOAWAY, a balancer may lead every new connection to another member. Thread-safe.
 */
public final class MemberVersion {

  private final AtomicBoolean asked;
  private volatile StatusResponse status = StatusResponse.getDefaultInstance();

  /**
   * @param inProcess whether the member is in this JVM, where it can always be asked
   */
  MemberVersion(boolean inProcess) {
    asked = new AtomicBoolean(inProcess);
  }

  /** Returns true once; the caller then asks for a status. */
  public boolean takeQuery() {
    return !asked.getAndSet(true);
  }

  /** Notes the answer. */
  public void learn(StatusResponse answer) {
    status = answer;
  }

  /** Returns the version of a member; null if it is not the one that has answered. */
  public String of(long memberId) {
    StatusResponse known = status;
    return memberId != 0 && known.getHeader().getMemberId() == memberId ? known.getVersion() : null;
  }
}
