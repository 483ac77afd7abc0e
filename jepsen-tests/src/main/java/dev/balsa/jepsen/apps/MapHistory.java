package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.MapCall.ABSENT;
import static dev.balsa.jepsen.apps.RegisterSearch.NEVER;

import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the calls of all applications on one map, and each version of its keys. A version counts
 * as a read at the moment at which the store gets it. Time is a counter, because much can happen in
 * one virtual nanosecond.
 */
final class MapHistory {

  private final AppRun run;
  private final String prefix;
  private final Map<String, List<MapCall>> calls = new TreeMap<>();

  // Only accessed by key.
  private final Map<String, String> stored = new HashMap<>();
  private final Map<String, String> inBackup = new HashMap<>();

  private int names;
  private long time;
  private long backupTime = NEVER;
  private long restoreTime = NEVER;

  MapHistory(AppRun run, String prefix) {
    this.run = run;
    this.prefix = prefix;
    run.store.listen(this::changed);
  }

  /** Returns a word that no other call writes. */
  String newName(String kind) {
    return kind + ++names;
  }

  MapCall begin(String id, String what) {
    return add(new MapCall(id, what, tick()));
  }

  /** Begins a read of a cache, which may show any value from a write's effect on. */
  MapCall beginReadAfter(MapCall write, String what) {
    MapCall read = add(new MapCall(write.id, what, write.called));
    read.predecessor = write;
    read.fromCache = true;
    return read;
  }

  void end(MapCall call) {
    call.returned = tick();
  }

  private MapCall add(MapCall call) {
    calls.computeIfAbsent(call.id, any -> new ArrayList<>()).add(call);
    return call;
  }

  private long tick() {
    if (run.store.isBackedUp() && backupTime == NEVER) {
      backupTime = ++time;
      inBackup.putAll(stored);
    }
    if (run.store.isRestored() && restoreTime == NEVER) {
      restoreTime = ++time;
    }
    return ++time;
  }

  private void changed(Stored before, Stored after) {
    String key = (after == null ? before : after).key();
    if (!key.startsWith(prefix)) {
      return;
    }
    String id = key.substring(prefix.length());
    long unused = tick(); // the moment of the put that this version may show
    MapCall version = begin(id, after == null ? "the store" : "revision " + after.revision());
    version.returned = version.called;
    if (after == null) {
      boolean mayExpire = before.lease() != 0;
      version.reported = value -> mayExpire || !MapCall.exists(value) ? ABSENT : null;
      version.result = mayExpire ? "deletes the key, perhaps as expired" : "deletes the key";
    } else {
      version.read(after.value());
      version.stored = after;
    }
    stored.put(id, after == null ? ABSENT : after.value());
  }

  /** Reports the first violation. A restore begins a new history, from the backup's values. */
  void judge() {
    long unused = tick();
    calls.forEach(
        (id, ofKey) -> {
          new KeyJudge(run, ofKey, 0, restoreTime).judge(ABSENT, 0);
          if (restoreTime != NEVER) {
            new KeyJudge(run, ofKey, restoreTime, NEVER)
                .judge(inBackup.getOrDefault(id, ABSENT), backupTime);
          }
        });
  }
}
