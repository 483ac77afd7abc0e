package dev.balsa.jepsen.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.jepsen.sim.ApplicationCluster;
import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.HistoryPage;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What the store really holds: each change appears here as soon as any member has applied it. */
final class StoreMirror {

  private static final int PAGE_REVISIONS = 1_000;
  private static final int PAGE_BYTES = 1 << 20;

  /** A key with its value. */
  record Stored(String key, String value, long createRevision, long revision, long lease) {
    @Override
    public String toString() {
      return key + "@" + createRevision;
    }
  }

  /** The versions of a key before and after a revision; one of them may be null. */
  record KeyUpdate(Stored before, Stored after) {}

  private final ApplicationCluster cluster;
  private final List<BiConsumer<Stored, Stored>> listeners = new ArrayList<>();
  private final List<Consumer<Map<String, KeyUpdate>>> commitListeners = new ArrayList<>();
  private final List<Supplier<Runnable>> savers = new ArrayList<>();
  private NavigableMap<String, Stored> content = new TreeMap<>();
  private long revision = 1;

  /** The revision to which the run's one restore has gone back; negative before that. */
  private long restoredRevision = -1;

  private boolean saved;

  StoreMirror(ApplicationCluster cluster) {
    this.cluster = cluster;
  }

  /** Adds a listener for the versions before and after each change; one of them may be null. */
  void listen(BiConsumer<Stored, Stored> listener) {
    listeners.add(listener);
  }

  /** Adds a listener for all the changes of each revision, by their keys. */
  void listenToCommits(Consumer<Map<String, KeyUpdate>> listener) {
    commitListeners.add(listener);
  }

  /** Lets a model go back with the store: it saves its state, and returns what restores that. */
  void onBackup(Supplier<Runnable> saver) {
    savers.add(saver);
  }

  /** The keys with a prefix, in their order. */
  List<Stored> under(String prefix) {
    return List.copyOf(content.subMap(prefix, prefix + Character.MAX_VALUE).values());
  }

  /** The keys in the queue of a lock or election. */
  List<Stored> queue(String name) {
    return under(name + "/").stream().filter(each -> each.lease() != 0).toList();
  }

  long revision() {
    return revision;
  }

  /** Follows the members; called after every event. */
  void update() {
    for (View view = cluster.viewAfter(revision);
        view != null;
        view = cluster.viewAfter(revision)) {
      HistoryPage page =
          view.history(
              KeyRange.from(new byte[] {0}),
              revision + 1,
              view.revision(),
              PAGE_REVISIONS,
              PAGE_BYTES);
      revision = page.nextRevision() - 1;
      page.events().stream()
          .collect(Collectors.groupingBy(Event::revision, TreeMap::new, Collectors.toList()))
          .values()
          .forEach(this::commit);
    }
  }

  private void commit(List<Event> events) {
    Map<String, KeyUpdate> updates = new LinkedHashMap<>();
    events.forEach(event -> apply(event, updates));
    commitListeners.forEach(each -> each.accept(updates));
  }

  private void apply(Event event, Map<String, KeyUpdate> updates) {
    var kv = event.kv();
    String key = new String(kv.key(), UTF_8);
    Stored after =
        event.type() == Event.Type.DELETE
            ? null
            : new Stored(
                key,
                new String(kv.value(), UTF_8),
                kv.createRevision(),
                event.revision(),
                kv.lease());

    Stored before = after == null ? content.remove(key) : content.put(key, after);
    cluster.note("store at " + event.revision() + (after == null ? " deletes " : " puts ") + key);
    listeners.forEach(each -> each.accept(before, after));
    updates.put(key, new KeyUpdate(before, after));
  }

  /** Tells later whether the changes up to now are still there, or a restore has undone some. */
  BooleanSupplier survives() {
    long now = revision;
    boolean afterRestore = restoredRevision >= 0;
    return () -> afterRestore || restoredRevision < 0 || now <= restoredRevision;
  }

  /** Tells later whether a backup was taken since now, and is yet to be restored. */
  BooleanSupplier spansBackup() {
    boolean savedBefore = saved;
    return () -> saved && !savedBefore && !isRestored();
  }

  boolean isBackedUp() {
    return saved;
  }

  boolean isRestored() {
    return restoredRevision >= 0;
  }

  /** Returns an action that brings the mirror back to its present state, for a restore. */
  Runnable save() {
    NavigableMap<String, Stored> savedContent = new TreeMap<>(content);
    long savedRevision = revision;
    List<Runnable> models = savers.stream().map(Supplier::get).toList();
    saved = true;
    return () -> {
      models.forEach(Runnable::run);
      content = savedContent;
      revision = savedRevision;
      restoredRevision = savedRevision;
    };
  }
}
