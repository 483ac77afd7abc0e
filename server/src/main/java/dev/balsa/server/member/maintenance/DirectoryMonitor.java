package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.DirectoryIdentity;
import dev.balsa.server.storage.store.StoreDirectory;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Looks at the directories of a running member in the background, and reports what it finds. It
 * never stops the member.
 */
public final class DirectoryMonitor implements PeriodicTask {
  private static final Log LOG = Log.of(DirectoryMonitor.class);

  /** The kind of the alarm of a member whose disk has no room for a snapshot. */
  public static final String NO_ROOM = "no-room";

  private static final String EXPOSED_COPY = "exposed-copy";

  private final MemberConfig config;
  private final StoreDirectory store;
  private final MemberApi member;

  /** Null before the first look. */
  private DirectoryIdentity log;

  private boolean failing;
  private long appliedIndex;

  /** The kinds of notices that the status shows. */
  private final Set<String> shown = new HashSet<>();

  DirectoryMonitor(MemberConfig config, StoreDirectory store, MemberApi member) {
    this.config = config;
    this.store = store;
    this.member = member;
  }

  @Override
  public void run(TaskRun run) {
    run.inBackground(member.background(), this::look);
  }

  private void look() {
    try {
      requirePresence();
      checkRoom();
      show(EXPOSED_COPY, store.encryption().checkCopies(), member.cluster().health()::notice);
      store.encryption().repairStoredKeys();
      failing = false;
    } catch (DataDamagedException loss) {
      member.maintenance().damage().report(loss, Effect.LOST_FILES);
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("cannot check the data directory; will retry", e);
      }
      failing = true;
    }
  }

  private void checkRoom() {
    long before = appliedIndex;
    appliedIndex = member.cluster().status().appliedIndex();
    if (appliedIndex != before && shown.contains(NO_ROOM)) {
      store.snapshotRoom().forget();
    }
    show(NO_ROOM, store.snapshotRoom().shortage(), member.cluster().health()::alarm);
  }

  /** Gives the status and the log the same words. */
  private void show(String kind, Optional<String> problem, BiConsumer<String, String> status) {
    if (problem.isPresent()) {
      String text = "member " + config.name() + " " + problem.get();
      if (shown.add(kind)) {
        LOG.warn(text);
      }
      status.accept(kind, text);
    } else if (shown.remove(kind)) {
      member.cluster().health().clear(kind);
    }
  }

  /** Each write checks the directories, too; but an idle member must not pass for healthy. */
  private void requirePresence() throws IOException {
    store.requirePresent();
    log = log == null ? DirectoryIdentity.of(config.walDirectory()) : log;
    log.require("the directory of its log");
    DirectoryIdentity checked = store.storeIdentity();
    try {
      checked.require("its store");
    } catch (DataDamagedException gone) {
      if (checked.equals(store.storeIdentity())) { // otherwise a snapshot has just replaced it
        throw gone;
      }
    }
  }
}
