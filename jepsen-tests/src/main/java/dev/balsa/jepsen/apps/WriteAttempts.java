package dev.balsa.jepsen.apps;

import dev.balsa.api.PutRequest;
import dev.balsa.api.WriteId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** What has happened to the attempts of one application's puts, which are known by their values. */
final class WriteAttempts {

  // Only accessed by key.
  private final Set<String> failed = new HashSet<>();
  private final Set<String> withId = new HashSet<>();
  private final Map<String, SimConnection> firstConnection = new HashMap<>();

  void sent(Object request, SimConnection connection) {
    if (request instanceof PutRequest put) {
      firstConnection.putIfAbsent(put.getValue().toStringUtf8(), connection);
      if (WriteId.in(put) != null) {
        withId.add(put.getValue().toStringUtf8());
      }
    }
  }

  void failed(Object request) {
    if (request instanceof PutRequest put) {
      failed.add(put.getValue().toStringUtf8());
    }
  }

  /** Whether a client with one endpoint may let a later put overtake this one. */
  boolean mayBeOvertaken(String value, String later) {
    return failed.contains(value)
        || (!withId.contains(value) && firstConnection.get(value) != firstConnection.get(later));
  }
}
