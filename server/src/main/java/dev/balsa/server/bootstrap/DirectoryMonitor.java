package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeriodicTask;
import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.store.DirectoryIdentity;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Looks at the directories of a running member once a second, in the background, and reports what
 * it finds. It never stops the member.
 */
final class DirectoryMonitor implements PeriodicTask {
  private static final Log LOG = Log.of(DirectoryMonitor.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  static final String NO_ROOM = "no-room";
  private static final String EXPOSED_COPY = "exposed-copy";

  private final BalsaConfig config;
  private final StoreDirectory store;
  private final MemberApi member;

  /** Node agent only. */
  private long nextNanos;

  /** Guards the fields below: one look runs at a time. */
  private volatile boolean looking;

  /** Null before the first look. */
  private DirectoryIdentity log;

  private boolean failing;
  private long appliedIndex;

  /** The kinds of notices that the status shows. */
  private final Set<String> shown = new HashSet<>();

  private DirectoryMonitor(
      BalsaConfig config, StoreDirectory store, MemberApi member, long nowNanos) {
    this.config = config;
    this.store = store;
    this.member = member;
    this.nextNanos = nowNanos;
  }

  /** Adds this task to the others, if the member has directories. */
  static PeriodicTask.Factory addedTo(
      PeriodicTask.Factory others, BalsaConfig config, StoreLocation location) {
    return (member, peers, version, node, clock) -> {
      List<PeriodicTask> tasks = new ArrayList<>(others.of(member, peers, version, node, clock));
      if (location instanceof StoreDirectory store) {
        tasks.add(new DirectoryMonitor(config, store, member, clock.nanoTime()));
      }
      return tasks;
    };
  }

  @Override
  public void tick(long nowNanos, boolean leads) {
    if (!looking && nowNanos - nextNanos >= 0) {
      nextNanos = nowNanos + INTERVAL_NANOS;
      looking = true;
      if (!member.background().execute(this::look)) {
        looking = false;
      }
    }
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
    } finally {
      looking = false;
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
    log = log == null ? DirectoryIdentity.of(config.walDir()) : log;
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
