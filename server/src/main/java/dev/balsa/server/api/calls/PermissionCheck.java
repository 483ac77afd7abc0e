package dev.balsa.server.api.calls;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.state.apply.RequestParser;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import java.util.List;

/**
 * Permission checks of writes before they are proposed. They are preliminary: only the apply thread
 * knows which keys are attached to a lease.
 *
 * <p>A range without keys is judged by the stricter rule of Balsa's own logs, even in an etcd log:
 * a request that passes here passes under every member's rule.
 */
public final class PermissionCheck {

  private PermissionCheck() {}

  private static RequiredPermissions of(AuthSnapshot now, Caller caller) {
    return new RequiredPermissions(now, caller, lease -> List.of(), false);
  }

  /**
   * Whether the caller may put.
   *
   * @param request validated but not parsed; it is parsed only if permissions have to be checked
   */
  public static Authority.AccessRule put(byte[] request) {
    return (now, caller) -> {
      try {
        return of(now, caller).put(RequestParser.parse(PutRequest.parser(), request));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("a request that was read once cannot be read again", e);
      }
    };
  }

  /** Whether the caller may delete the range. */
  public static Authority.AccessRule delete(DeleteRangeRequest request) {
    return (now, caller) -> of(now, caller).delete(request);
  }

  /**
   * Whether the caller may execute every operation of a transaction.
   *
   * @param request validated but not parsed; it is parsed only if permissions have to be checked
   */
  public static Authority.AccessRule txn(byte[] request) {
    return (now, caller) -> {
      try {
        return of(now, caller).txn(RequestParser.parse(TxnRequest.parser(), request));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("a request that was read once cannot be read again", e);
      }
    };
  }

  /** The same for a parsed request. */
  public static Authority.AccessRule txn(TxnRequest request) {
    return (now, caller) -> of(now, caller).txn(request);
  }
}
