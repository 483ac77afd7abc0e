package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.apply.FirstEntries;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.auth.TokenTable;
import dev.balsa.server.state.retry.RetryCache;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Creates the data directory of a member of a new cluster that starts with an existing state.
 *
 * <p>The log begins as usual with one entry for each member, followed by a mark that says that the
 * store covers all of them. So every member of the new cluster has the same log and state, whatever
 * log the state came from.
 *
 * @param withChecksum whether the backup's SHA-256 is verified; its pages always are
 */
public record RestoredMemberWriter(
    RestoreConfig config, RestoreProgress progress, boolean withChecksum) {

  /** Changes the imported state before the members are written to it. */
  @FunctionalInterface
  public interface Finish {
    /** Does nothing: the state is complete as it was imported. */
    Finish NOTHING = store -> {};

    void on(Store store) throws IOException;
  }

  /**
   * The result.
   *
   * @param membership with the final IDs
   */
  public record Result(
      RestoreConfig config,
      RestoreConfig.Membership membership,
      long revision,
      long compactRevision,
      long keys,
      long leases) {}

  /**
   * Verifies and imports a backup, and creates the directory, completely or not at all.
   *
   * @throws MvccException if the state is inconsistent
   */
  public Result run(BackupFile backup, RevisionPolicy revisions, Finish finish) throws IOException {
    try (NewMemberDirectory member = NewMemberDirectory.begin(config)) {
      Result result = makeStore(member, backup, revisions, finish);
      makeLog(member, result.membership());
      member.complete();
      return result;
    }
  }

  /**
   * Does the same without keeping the result, for callers that only need what {@code finish}
   * observes.
   */
  public void dryRun(BackupFile backup, Finish finish) throws IOException {
    try (NewMemberDirectory member = NewMemberDirectory.begin(config)) {
      makeStore(member, backup, RevisionPolicy.KEEP, finish);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private Result makeStore(
      NewMemberDirectory member, BackupFile backup, RevisionPolicy revisions, Finish finish)
      throws IOException {
    Executor workers = SystemEnvironment.threadPerTask("balsa-restore");
    Backend backend = member.openStore(workers);
    try (BackupVerification verification =
        new BackupVerification(backup, withChecksum, progress, workers)) {
      boolean changes = finish != Finish.NOTHING;
      Store store = copy(backup, verification, backend, changes ? RevisionPolicy.KEEP : revisions);
      verification.await();
      finish.on(store);
      long target = changes ? revisions.target().applyAsLong(store.revision()) : 0;
      if (target > store.revision()) {
        StateImport.bump(backend, target);
        store = check(backend, store.view().keyCount());
      }
      RestoreConfig.Membership identified = config.membership(store.revision());
      beginCluster(store, identified.members(), revisions);
      store.flush();
      StoreDirectory.saveIndex(member.disk(), member.storeDirectory(), store);
      Result result =
          new Result(
              config,
              identified,
              store.view().revision(),
              store.view().compactRevision(),
              store.view().keyCount(),
              store.leases().size());
      backend.close();
      return result;
    } finally {
      backend.discard();
    }
  }

  private Store copy(
      BackupFile backup, BackupVerification verification, Backend backend, RevisionPolicy revisions)
      throws IOException {
    long size = backup.sizeBytes();
    try (RestoreProgress.Step step = progress.begin("importing", RestoreProgress.BYTES, size)) {
      LongConsumer checked = step.andThen(bytes -> verification.failFast());
      Store store = new StateImport(backup.bolt(), backend, checked).run(revisions.target());
      step.accept(size);
      return store;
    } catch (IOException | RuntimeException e) {
      if (!(e instanceof MvccException known && known.kind() == MvccException.Kind.STORAGE)) {
        verification.await(); // if the file is damaged, that is the cause to report
      }
      throw e;
    }
  }

  private Store check(Backend backend, long records) {
    try (RestoreProgress.Step step = progress.begin("checking", "revisions", records)) {
      return Store.open(backend, StoreConfig.DEFAULT.withRebuildProgress(step));
    }
  }

  private static void beginCluster(
      Store store, List<MemberInfo> members, RevisionPolicy revisions) {
    store.beginBatch();
    RevisionRaise.deleteFrom(store);
    revisions
        .dueAtStart()
        .ifPresent(gained -> new RevisionRaise.Due(store.revision(), gained).writeTo(store));
    RetryCache.deleteFrom(store);
    TokenTable.deleteFrom(store);
    for (MemberInfo member : members) {
      byte[] key = Long.toHexString(member.id()).getBytes(StandardCharsets.US_ASCII);
      store.putAux(Space.MEMBERS, key, MemberJson.encode(member));
    }
    store.commitBatch(members.size(), FirstEntries.TERM);
  }

  private static void makeLog(NewMemberDirectory member, RestoreConfig.Membership identified)
      throws IOException {
    byte[] metadata = new WalMetadata(identified.self().id(), identified.clusterId()).encode();
    List<Entry> entries = FirstEntries.of(identified.members());
    long last = entries.size();
    Long[] ids = identified.members().stream().map(MemberInfo::id).toArray(Long[]::new);
    try (Wal wal = Wal.create(member.disk(), member.walDirectory(), WalConfig.DEFAULT, metadata)) {
      wal.append(new HardState(FirstEntries.TERM, ids[0], last), entries, true);
      wal.saveSnapshot(new SnapshotMetadata(last, FirstEntries.TERM, Members.ofVoters(ids)));
    }
  }
}
