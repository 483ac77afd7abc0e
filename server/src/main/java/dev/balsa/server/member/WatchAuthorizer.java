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
import java.util.function.Consumer;

/**
 * Cancels watchers whose user may no longer read their range. It runs on the apply thread, between
 * a change of permissions and the next entry, so no later event escapes.
 *
 * <p>A stream cannot present new credentials. So if its token has been revoked, as by a new
 * password, or the member cannot tell who its user is, the stream ends like a lost connection.
 * Clients then log in and resume their watches, and each of those is checked as a new one.
 */
final class WatchAuthorizer {

  private record Client(CallIdentity identity, Consumer<EtcdError> failed) {}

  private final AuthState auth;
  private final boolean enabled;
  private final Map<WatchStream, Client> streams = new LinkedHashMap<>();

  /** The users and roles by which all watchers are permitted. */
  private AuthSnapshot checked;

  WatchAuthorizer(AuthState auth, boolean enabled) {
    this.auth = auth;
    this.enabled = enabled;
    this.checked = auth.snapshot();
  }

  /** Adds a stream, unless its identity is null. */
  void add(WatchStream stream, CallIdentity identity, Consumer<EtcdError> failed) {
    if (enabled && identity != null) {
      streams.put(stream, new Client(identity, failed));
    }
  }

  void remove(WatchStream stream) {
    streams.remove(stream);
  }

  /** Denies a request if its permission was taken away on its way to this thread. */
  WatchRequest check(WatchStream stream, WatchRequest request) {
    Client client = checked.isEnabled() ? streams.get(stream) : null;
    if (client == null || request.denial() != null) {
      return request;
    }
    Caller owner = client.identity().ownerAt(checked);
    if (owner == null) {
      interrupt(stream, client);
      return request; // a closed stream ignores it
    }
    byte[] key = request.key().length == 0 ? new byte[1] : request.key();
    String denial = denial(owner, KeyRange.of(key, request.rangeEnd()));
    return denial == null ? request : request.denied(denial);
  }

  /** Checks the watchers of the users whose permissions may have changed since the last call. */
  void recheck() {
    AuthSnapshot before = checked;
    checked = auth.snapshot();
    if (checked != before && checked.isEnabled()) {
      streams.forEach((stream, client) -> recheck(stream, client, before));
    }
  }

  private void recheck(WatchStream stream, Client client, AuthSnapshot before) {
    if (stream.watchers() == 0) {
      return;
    }
    Caller owner = client.identity().ownerAt(checked);
    if (owner == null) {
      interrupt(stream, client);
    } else if (!before.isEnabled()) {
      // The client may have a password, with which it could not log in until now.
      if (stream.watchesAny(range -> denial(owner, range) != null)) {
        interrupt(stream, client);
      }
    } else if (!checked.permitsAsBefore(owner.user(), before)) {
      stream.cancelDenied(range -> denial(owner, range));
    }
  }

  private static void interrupt(WatchStream stream, Client client) {
    stream.close();
    client.failed().accept(EtcdError.WATCH_USER_UNKNOWN);
  }

  private String denial(Caller owner, KeyRange range) {
    EtcdError error = new RequiredPermissions(checked, owner, AttachedKeys.NONE, true).read(range);
    return error == null ? null : error.printed();
  }
}
