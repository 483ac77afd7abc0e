package dev.balsa.server.bootstrap;

import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.archive.ArchiveAgent;
import dev.balsa.server.storage.archive.ArchiveConfig;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchiveHousekeeper;
import dev.balsa.server.storage.archive.ArchiveSource;
import dev.balsa.server.storage.archive.BackupCommand;
import dev.balsa.server.storage.archive.BackupCoordination;
import dev.balsa.server.storage.archive.BackupMount;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.BackupUploader;
import dev.balsa.server.storage.archive.DirectoryStore;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.server.storage.backup.BackupAgent;
import dev.balsa.server.storage.backup.BackupConfig;
import dev.balsa.server.storage.backup.BackupDirectory;
import dev.balsa.server.storage.backup.BackupLocation;
import dev.balsa.server.storage.backup.RecoveryBackup;
import dev.balsa.server.storage.directory.DirectoryEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts scheduled backups and the log archive, which {@code --balsa-backup-dir} asks for. */
public final class BackupSetup implements AutoCloseable {

  private static final Log LOG = Log.of(BackupSetup.class);

  private static final String CHOICE =
      "this member is encrypted, so that needs a choice: set --balsa-backup-recipient to a public"
          + " key of age for encrypted backups, or --balsa-backup-unencrypted for plain backups";

  /** How long a stopping member waits for a bucket, to archive its last entries. */
  private static final long STOP_NANOS = 5_000_000_000L;

  /** In the order in which they are closed. */
  private final List<AgentHandle> agents;

  /** Null if no upload command is configured. */
  private final BackupCommand command;

  private final BackupStore store;
  private final Environment environment;

  private BackupSetup(
      List<AgentHandle> agents, BackupCommand command, BackupStore store, Environment environment) {
    this.store = store;
    this.environment = environment;
    this.agents = agents;
    this.command = command;
  }

  static BackupSetup start(
      BalsaConfig config, Environment environment, Metrics metrics, MemberApi memberApi) {
    List<AgentHandle> agents = new ArrayList<>();
    try {
      return start(config, environment, metrics, memberApi, agents);
    } catch (RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      CloseSteps.closeAfter(e, () -> CloseSteps.forEach(agents, AgentHandle::close));
      throw e;
    }
  }

  /**
   * @param agents receives each agent as soon as it runs
   */
  private static BackupSetup start(
      BalsaConfig config,
      Environment environment,
      Metrics metrics,
      MemberApi memberApi,
      List<AgentHandle> agents) {
    BackupStore store = store(config, environment);
    Path target = store.path("");
    BackupMount mount = BackupMount.NONE;
    if (store.isLocal()) {
      mount = BackupMount.of(target, config.dataDir());
      warnAboutLocation(target, config);
    }
    Recipients recipients = recipients(config);
    BackupConfig backupConfig =
        new BackupConfig(
            target,
            config.get(BackupSettings.INTERVAL).toNanos(),
            config.get(BackupSettings.RETENTION),
            config.apiVersion(),
            recipients,
            mount);
    BackupCoordination coordination = new BackupCoordination(memberApi.cluster()::foundingId);
    ArchiveConfig archiveConfig =
        new ArchiveConfig(
            target,
            config.walDir(),
            config.get(BackupSettings.LAG).toNanos(),
            recipients,
            mount,
            MemorySettings.plan(config).archiveChunkBytes());
    ArchiveAgent archive =
        new ArchiveAgent(
            archiveConfig,
            store,
            environment,
            metrics.archive,
            new LocalSource(memberApi),
            coordination);
    AgentHandle backups =
        environment.start(
            new BackupAgent(
                backupConfig,
                new BackupDirectory(
                    store,
                    memberApi.cluster().memberId(),
                    config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN)),
                environment,
                metrics.backup,
                memberApi.reads()::catchUp,
                memberApi.maintenance()::pin,
                () -> memberApi.reads().view().revision(),
                coordination));
    coordination.onBackupWanted(backups::wake);
    agents.add(backups);
    agents.add(environment.start(archive));
    String text = config.get(BackupSettings.COMMAND);
    BackupCommand command = null;
    if (!text.isBlank()) {
      command =
          new BackupCommand(
              text, config.get(BackupSettings.COMMAND_TIMEOUT).toNanos(), environment.clock());
      agents.add(
          environment.start(
              new BackupUploader(
                  environment,
                  metrics.archive,
                  memberApi.cluster().memberId(),
                  target,
                  DirectoryEntry.UPLOADED_BACKUPS.in(config.memberDir()),
                  command,
                  coordination)));
    }
    // After the uploader, which announces that segments must not be merged before their upload.
    agents.add(
        environment.start(
            new ArchiveHousekeeper(
                archiveConfig,
                store,
                metrics.backup,
                memberApi.cluster().memberId(),
                coordination)));
    return new BackupSetup(agents, command, store, environment);
  }

  /**
   * Checks the settings without accessing the backups.
   *
   * @throws ConfigException if they are invalid
   */
  static void check(BalsaConfig config, Environment environment) {
    if (config.get(BackupSettings.RESTORE) && config.get(BackupSettings.DIRECTORY).isEmpty()) {
      throw new ConfigException(
          "--balsa-backup-restore needs --balsa-backup-dir; otherwise use --balsa-restore-from");
    }
    if (BackupSettings.lacksChoice(config)) {
      throw new ConfigException("--balsa-backup-dir is set, and " + CHOICE);
    }
    if (config.get(BackupSettings.READ_ONLY)) {
      LOG.warn("this member takes no backups, because it has --balsa-backup-read-only");
    }
    if (!config.get(BackupSettings.RECIPIENT).isEmpty()) {
      recipients(config);
    }
    if (BackupSettings.isUrl(config.get(BackupSettings.DIRECTORY))) {
      store(config, environment).close();
      if (!config.get(BackupSettings.COMMAND).isBlank()) {
        throw new ConfigException(
            "--balsa-backup-command uploads local files, but --balsa-backup-dir is a bucket: remove one of them");
      }
    }
  }

  /** The recipients of the backups that an application takes; empty if those may be plain. */
  static Optional<Recipients> requiredRecipients(BalsaConfig config) {
    return BackupSettings.requiresEncryption(config)
        ? Optional.of(recipients(config))
        : Optional.empty();
  }

  /** An encrypted member refuses a recovery rather than write its history in plain text. */
  static RecoveryBackup beforeRecovery(BalsaConfig config, Environment environment) {
    Recipients recipients = recipients(config);
    if (recipients.isEmpty() && BackupSettings.requiresEncryption(config)) {
      return RecoveryBackup.refused(CHOICE);
    }
    return RecoveryBackup.in(
        new DirectoryStore(ArchiveDirectory.disk(environment), config.dataDir()),
        recipients,
        config.apiVersion());
  }

  static BackupStore store(BalsaConfig config, Environment environment) {
    return store(BackupSettings.DIRECTORY, config, environment);
  }

  static BackupStore store(Setting<String> place, BalsaConfig config, Environment environment) {
    try {
      return BackupLocation.open(config.get(place), ArchiveDirectory.disk(environment));
    } catch (IOException e) {
      throw new ConfigException(place + ": " + e.getMessage());
    }
  }

  private static void warnAboutLocation(Path target, BalsaConfig config) {
    Path place = real(target);
    if (place.startsWith(real(config.dataDir())) || place.startsWith(real(config.walDir()))) {
      LOG.warn(
          "the backups are in the data directory and would be lost with it; set "
              + "--balsa-backup-dir to a directory on another disk",
          "directory",
          target);
    } else if (!Files.exists(target)) {
      LOG.warn(
          "the backup directory does not exist and is created; if a drive should be mounted there,"
              + " mount it and restart this member",
          "directory",
          place);
    }
  }

  /** Resolves symbolic links in the part of the path that exists. */
  private static Path real(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    try {
      return Files.exists(absolute) || absolute.getParent() == null
          ? absolute.toRealPath()
          : real(absolute.getParent()).resolve(absolute.getFileName());
    } catch (IOException unreadable) {
      return absolute; // using the path will fail with the reason
    }
  }

  /**
   * Returns the recipients for whom backups are encrypted.
   *
   * @throws ConfigException if the recipient is invalid: backups must not be written unencrypted by
   *     mistake
   */
  private static Recipients recipients(BalsaConfig config) {
    try {
      return Recipients.parse(config.get(BackupSettings.RECIPIENT));
    } catch (IOException e) {
      throw new ConfigException("--balsa-backup-recipient: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    if (command != null) {
      command.close();
    }
    if (store.isLocal()) {
      CloseSteps.forEach(agents, AgentHandle::close);
      return;
    }
    AgentHandle timeout =
        environment.start(new StopTimeout(store, environment.clock().nanoTime() + STOP_NANOS));
    try (timeout) {
      CloseSteps.forEach(agents, AgentHandle::close);
    }
  }

  /** Closes the store at a deadline at the latest, which ends the calls that wait for it. */
  private static final class StopTimeout implements Agent {

    private final BackupStore store;
    private long deadlineNanos;

    StopTimeout(BackupStore store, long deadlineNanos) {
      this.store = store;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public String name() {
      return "balsa-backup-stop";
    }

    @Override
    public int doWork(long nowNanos) {
      if (nowNanos - deadlineNanos >= 0) {
        store.close();
        deadlineNanos = nowNanos + STOP_NANOS;
      }
      return 0;
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public void onFailure(Throwable cause) {
      LOG.warn("failed to close the connection to the bucket", cause);
    }

    @Override
    public void onClose() {
      store.close();
    }
  }

  /** The member whose log is archived. */
  private record LocalSource(MemberApi memberApi) implements ArchiveSource {

    @Override
    public long memberId() {
      return memberApi.cluster().memberId();
    }

    @Override
    public boolean wasRemoved(long memberId) {
      return memberApi.cluster().wasRemoved(memberId);
    }

    @Override
    public long minLeaseSeconds() {
      return memberApi.leases().minLeaseTtlSeconds();
    }

    @Override
    public long index() {
      return memberApi.cluster().status().appliedIndex();
    }

    @Override
    public boolean leadsOthers() {
      return memberApi.cluster().status().leader() && memberApi.cluster().members().size() > 1;
    }

    @Override
    public void verifyFiles() {
      memberApi.maintenance().damage().verifyAsSuspect();
    }

    @Override
    public int place() {
      long leader = memberApi.cluster().status().leaderId();
      long self = memberApi.cluster().memberId();
      return (int)
          memberApi.cluster().members().stream()
              .filter(other -> other.id() != self && other.id() != leader)
              .filter(other -> self == leader || Long.compareUnsigned(other.id(), self) < 0)
              .count();
    }
  }
}
