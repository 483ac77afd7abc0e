package dev.balsa.server.member;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.RequiredPermissions;
import dev.balsa.server.state.auth.RequiredPermissions.AttachedKeys;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchStream;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Cancels watchers whose user may no longer read their range, if the operator has asked for that.
 * It runs on the apply thread, between a change of permissions and the next entry, so no later
 * event escapes.
 */
final class WatchAuthorizer {

  private final AuthState auth;
  private final boolean enabled;
  private final Map<WatchStream, CallIdentity> streams = new LinkedHashMap<>();

  /** The users and roles by which all watchers are permitted. */
  private AuthSnapshot checked;

  WatchAuthorizer(AuthState auth, boolean enabled) {
    this.auth = auth;
    this.enabled = enabled;
    this.checked = auth.snapshot();
  }

  /** Adds a stream, unless its identity is null. */
  void add(WatchStream stream, CallIdentity identity) {
    if (enabled && identity != null) {
      streams.put(stream, identity);
    }
  }

  void remove(WatchStream stream) {
    streams.remove(stream);
  }

  /** Denies a request if its permission was taken away on its way to this thread. */
  WatchRequest check(WatchStream stream, WatchRequest request) {
    CallIdentity identity = streams.get(stream);
    if (identity == null || request.denial() != null) {
      return request;
    }
    byte[] key = request.key().length == 0 ? new byte[1] : request.key();
    String denial = denial(identity.ownerAt(checked), KeyRange.of(key, request.rangeEnd()));
    return denial == null ? request : request.denied(denial);
  }

  /** Checks the watchers of the users whose permissions may have changed since the last call. */
  void recheck() {
    AuthSnapshot before = checked;
    checked = auth.snapshot();
    if (checked == before) {
      return;
    }
    streams.forEach(
        (stream, identity) -> {
          Caller owner = identity.ownerAt(checked);
          if (owner == null || !checked.permitsAsBefore(owner.user(), before)) {
            stream.cancelDenied(range -> denial(owner, range));
          }
        });
  }

  private String denial(Caller owner, KeyRange range) {
    if (owner == null) {
      return EtcdError.PERMISSION_DENIED.printed();
    }
    EtcdError error = new RequiredPermissions(checked, owner, AttachedKeys.NONE, true).read(range);
    return error == null ? null : error.printed();
  }
}
