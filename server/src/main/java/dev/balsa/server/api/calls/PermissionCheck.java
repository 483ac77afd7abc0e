package dev.balsa.server.api.calls;

import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.OpDecoder;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import dev.balsa.server.state.auth.RequiredPermissions.AttachedKeys;

/**
 * Permission checks of writes before they are proposed. They are preliminary: only the apply thread
 * knows which keys are attached to a lease.
 *
 * <p>A range without keys is judged by the stricter rule of Balsa's own logs, even in an etcd log:
 * a request that passes here passes under every member's rule.
 */
public final class PermissionCheck {

  private PermissionCheck() {}

  private static EtcdError check(
      AuthSnapshot now, Caller caller, CommandKind kind, byte[] request) {
    return new RequiredPermissions(now, caller, AttachedKeys.NONE, false)
        .check(OpDecoder.ofParsed(kind, request));
  }

  /**
   * Whether the caller may put.
   *
   * @param request validated; it is decoded only if permissions have to be checked
   */
  public static Authority.AccessRule put(byte[] request) {
    return (now, caller) -> check(now, caller, CommandKind.PUT, request);
  }

  /** Whether the caller may delete the range. */
  public static Authority.AccessRule delete(DeleteRangeRequest request) {
    return (now, caller) -> check(now, caller, CommandKind.DELETE_RANGE, request.toByteArray());
  }

  /**
   * Whether the caller may execute every operation of a transaction.
   *
   * @param request validated; it is decoded only if permissions have to be checked
   */
  public static Authority.AccessRule txn(byte[] request) {
    return (now, caller) -> check(now, caller, CommandKind.TXN, request);
  }

  /** The same for a parsed request. */
  public static Authority.AccessRule txn(TxnRequest request) {
    return (now, caller) -> check(now, caller, CommandKind.TXN, request.toByteArray());
  }
}
