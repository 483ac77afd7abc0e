package dev.balsa.server.storage.encryption;

import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.EncryptedLogGuard;
import dev.balsa.wal.LogLock;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.EncryptedDisk;
import dev.balsa.wal.disk.FileKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Encryption of a member's data, as its settings ask for it.
 *
 * <pre>
 *   stored keys     settings: key, previous key    what a start does
 *   -----------     ---------------------------    --------------------------------------------
 *   none            none                           nothing is encrypted
 *   none            K                              enable: a new data key, existing data is rewritten
 *   wrapped by K    K                              as before
 *   wrapped by P    K, P                           re-key: a new data key, existing data is rewritten
 *   wrapped by P    a command that unwraps them    the same data keys are wrapped by that command
 *   wrapped by P    -, P                           disable: existing data is rewritten in plain text
 *   wrapped by P    anything without P             refused; nothing has changed
 * </pre>
 *
 * <p>The log and the saved key index are rewritten at the start, before they are opened. The store
 * is rewritten while the member runs; then {@link RecordCipher#forgetOldKeys} removes the old keys.
 */
public final class DataEncryption implements FileKeys {

  private static final Log LOG = Log.of(DataEncryption.class);

  private static final String ENCRYPTED = "all data is encrypted";

  /** Files beside the log that are encrypted; RocksDB writes its own, with encrypted records. */
  private static final Set<String> FILES =
      Set.of(
          DirectoryEntry.KEY_INDEX.label(),
          DirectoryEntry.KEY_INDEX.with(".new"),
          DirectoryEntry.ETCD_SNAPSHOT.label());

  private final Setting<String> keyFile = EncryptionSettings.KEY_FILE;
  private final Setting<String> command = EncryptionSettings.COMMAND;

  private final BalsaConfig config;
  private final Disk plainDisk;
  private final EncryptedDisk disk;
  private final Path memberDir;
  private final Path walDir;

  private RandomGenerator random;
  private KeyWrapper wrapper;
  private KeyWrapper previous;

  /** As stored, or as it is about to be; null if there is none. */
  private KeyRing ring;

  /** Null if nothing is encrypted. */
  private volatile DataKeys keys;

  private RecordCipher records;
  private boolean prepared;

  /** The log line that waits until no copy is exposed; null if there is none. */
  private String confirmation;

  /** Encrypts nothing before {@link #unlock}. */
  public DataEncryption(BalsaConfig config, Disk disk) {
    this(config, config.memberDir(), config.walDir(), disk);
  }

  /**
   * For directories in another place than the settings say, such as those of an unfinished member.
   */
  public DataEncryption(BalsaConfig config, Path memberDir, Path walDir, Disk disk) {
    this.config = config;
    this.plainDisk = disk;
    this.disk = new EncryptedDisk(disk, this);
    this.memberDir = absolute(memberDir);
    this.walDir = absolute(walDir);
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** The disk for the log and the files beside it. */
  public Disk disk() {
    return disk;
  }

  /** The disk below {@link #disk}, which does not encrypt. */
  public Disk plainDisk() {
    return plainDisk;
  }

  /** Encrypts the records of the store; empty if there is no encryption. */
  public Optional<RecordCipher> records() {
    return Optional.ofNullable(records);
  }

  /**
   * Reads the keys and changes nothing.
   *
   * @param secrets unpredictable
   * @throws KeyException if the settings lack the key that the data needs, or it cannot be read
   */
  public void unlock(RandomGenerator secrets) throws IOException {
    random = secrets;
    wrapper = wrapper(keyFile, command);
    ring = KeyRing.read(plainDisk, List.of(memberDir, walDir));
    String needed = ring == null ? "" : ring.keys().get(0).wrappedBy();
    if (wrapper == null || (ring != null && !wrapper.id().equals(needed))) {
      // Otherwise its file may be gone, although the flag is still there.
      previous = wrapper(EncryptionSettings.PREVIOUS_KEY_FILE, EncryptionSettings.PREVIOUS_COMMAND);
    }
    if (ring != null) {
      keys = DataKeys.unwrap(ring, wrapperOf(ring));
      records = new StoreCipher(keys, random, this::forgetOldKeys);
    } else if (wrapper == null && previous != null) {
      LOG.warn("the data is not encrypted, so the previous encryption key has no effect");
    }
  }

  private KeyWrapper wrapper(Setting<String> file, Setting<String> program) throws KeyException {
    if (!config.get(file).isBlank()) {
      return KeyFile.read(Path.of(config.get(file)));
    }
    return config.get(program).isBlank() ? null : new KeyCommand(config.get(program));
  }

  /** The operator's key that has wrapped a ring. */
  private KeyWrapper wrapperOf(KeyRing stored) throws KeyException {
    String needed = stored.keys().get(0).wrappedBy();
    if (wrapper != null && wrapper.id().equals(needed)) {
      return wrapper;
    }
    if (previous != null && previous.id().equals(needed)) {
      return previous;
    }
    // The same key may be behind another command line, for instance if a script was moved.
    boolean byCommand = needed.startsWith("command:");
    if (byCommand && previous instanceof KeyCommand) {
      return previous;
    }
    if (byCommand && previous == null && wrapper instanceof KeyCommand) {
      return wrapper;
    }
    KeyWrapper given = wrapper == null ? previous : wrapper;
    Setting<String> flag = byCommand ? command : keyFile;
    Setting<String> previousFlag =
        byCommand ? EncryptionSettings.PREVIOUS_COMMAND : EncryptionSettings.PREVIOUS_KEY_FILE;
    throw new KeyException(
        given == null
            ? "the data in %s is encrypted: provide its key %s with %s"
                .formatted(config.dataDir(), needed, flag)
            : ("the data in %s is encrypted with the key %s, not with %s: provide that key with"
                    + " %s, or with %s to replace it")
                .formatted(config.dataDir(), needed, given.id(), flag, previousFlag));
  }

  /**
   * Creates the data keys that the settings ask for, in memory. New files are encrypted with them,
   * and cannot be read by a later start before {@link #storeKeys}.
   *
   * @throws KeyException if they cannot be wrapped
   */
  public void prepareKeys() throws IOException {
    if (prepared || (ring == null && wrapper == null)) {
      return;
    }
    DataKeys next = next();
    if (!next.equals(keys)) {
      use(next, wrapper == null ? previous : wrapper);
    } else if (wrapper != null && !wrapper.id().equals(ring.keys().get(0).wrappedBy())) {
      wrapWithChangedCommand();
    }
    prepared = true;
  }

  private void use(DataKeys next, KeyWrapper key) throws KeyException {
    ring = next.wrap(key);
    keys = next;
    records = new StoreCipher(keys, random, this::forgetOldKeys);
  }

  /** A KMS unwraps with the key that has wrapped, even if the command now names another one. */
  private void wrapWithChangedCommand() {
    try {
      use(keys.renewed(), wrapper);
      LOG.info(
          "the encryption command has changed; the data keys are wrapped with the new one",
          "key",
          wrapper.id());
    } catch (KeyException e) {
      LOG.warn(
          "the encryption command has changed, but the data keys remain wrapped by the old one: do"
              + " not delete the old key",
          "error",
          e.getMessage());
    }
  }

  /** Makes the {@linkplain #prepareKeys prepared} keys durable. */
  public void storeKeys() throws IOException {
    if (ring != null) {
      store(ring);
    }
  }

  /**
   * Enables, continues, re-keys or disables encryption, and rewrites the log accordingly. The
   * caller owns the directories.
   *
   * @throws IOException if the log is in use, or the disk fails; a later start continues
   */
  public void begin() throws IOException {
    if (ring == null && EncryptedLogGuard.guardsLog(plainDisk, walDir)) {
      // New keys would compete with a copy of the lost ones that an operator puts back.
      throw new KeyException(
          memberDir.resolve(KeyRing.NAME) + " is missing: restore it from a copy",
          new DataDamagedException("its data keys are lost"));
    }
    if (ring == null && wrapper == null) {
      return;
    }
    try (LogLock lock = LogLock.acquire(plainDisk, walDir)) {
      prepareKeys();
      storeKeys();
      if (keys.current() != NONE) {
        EncryptedLogGuard.put(plainDisk, walDir);
      }
      lock.keepOnlyGuard(); // Windows cannot replace an open file
      new FileRewriter(plainDisk, disk, memberDir, walDir).run();
    }
    if (keys.current() == NONE) {
      EncryptedLogGuard.remove(plainDisk, walDir);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private DataKeys next() throws IOException {
    if (wrapper == null) {
      if (keys.current() != NONE) {
        LOG.info("disabling encryption; existing data is decrypted in the background");
        return keys.disabled();
      }
      return keys;
    }
    if (keys == null) {
      boolean hasData =
          Wal.exists(plainDisk, walDir) || plainDisk.exists(DirectoryEntry.STORE.in(memberDir));
      DataKeys first = DataKeys.withNew(null, hasData, random);
      LOG.info(
          "enabling encryption",
          "key",
          wrapper.id(),
          "data-key",
          KeyRing.nameOf(first.current()),
          "existing-data",
          hasData);
      return first;
    }
    boolean sameKey = wrapperOf(ring) == wrapper;
    if (sameKey && keys.current() != NONE) {
      return keys;
    }
    DataKeys next = DataKeys.withNew(keys, keys.plainText(), random);
    LOG.info(
        "rotating the encryption key; existing data is re-encrypted in the background",
        "key",
        wrapper.id(),
        "data-key",
        KeyRing.nameOf(next.current()));
    return next;
  }

  /** Stores the ring in both directories, each of which can then be read alone. */
  private void store(KeyRing next) throws IOException {
    for (Path directory : List.of(memberDir, walDir)) {
      KeyRing existing = KeyRing.readIntact(plainDisk, directory);
      if (existing == null || existing.generation() != next.generation()) {
        Directories.createDurably(plainDisk, directory);
        next.write(plainDisk, directory);
      }
    }
  }

  /** Called when the store, too, has nothing that the old keys are needed for. */
  private synchronized void forgetOldKeys() {
    try {
      if (keys.current() == NONE) {
        KeyRing.delete(plainDisk, walDir);
        KeyRing.delete(plainDisk, memberDir);
        LOG.info("all data is decrypted; the next start needs no encryption flags");
      } else if (!ring.isSettled()) {
        boolean replaced = ring.keys().size() > 1;
        ring = keys.forgetOld(ring);
        store(ring);
        confirmation =
            ENCRYPTED + (replaced ? " with the new key; the previous key is no longer needed" : "");
        var unused = checkCopies();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Writes lost or damaged files of the data keys again, which only a running member can do. Any
   * thread that may block.
   */
  public synchronized void repairStoredKeys() throws IOException {
    if (ring == null || keys.current() == NONE) {
      return; // they are deleted when all data is decrypted
    }
    for (Path directory : List.of(memberDir, walDir)) {
      if (KeyRing.readIntact(plainDisk, directory) == null) {
        ring.write(plainDisk, directory);
        LOG.warn(
            "wrote the data keys again, because their file was missing or damaged; nothing is lost, but check the disk, and look for a job that deletes files",
            "path",
            directory.resolve(KeyRing.NAME));
      }
    }
  }

  /**
   * Looks for set-aside data that the current key does not protect. The log says that all data is
   * encrypted only when there are none. Any thread that may block.
   *
   * @return the problem with its remedy, to follow the member's name
   */
  public synchronized Optional<String> checkCopies() throws IOException {
    if (ring == null || keys.current() == NONE || !ring.isSettled()) {
      return Optional.empty();
    }
    String key = ring.keys().get(0).wrappedBy();
    List<Path> exposed =
        new ExposedCopies(plainDisk, absolute(config.dataDir()), walDir).notUnder(key);
    if (!exposed.isEmpty()) {
      confirmation = confirmation == null ? ENCRYPTED : confirmation;
      return Optional.of(
          "keeps a copy of former data that is not encrypted with its current key: delete %s once the cluster is healthy"
              .formatted(MemberFiles.text(exposed)));
    } else if (confirmation != null) {
      LOG.info(confirmation, "key", key);
      confirmation = null;
    }
    return Optional.empty();
  }

  // ---- For the disk.

  @Override
  public boolean covers(Path file) {
    if (keys == null) {
      return false;
    }
    Path path = absolute(file);
    String name = String.valueOf(path.getFileName());
    // The file "join" has only IDs and addresses, and is not rewritten when the key changes.
    if (name.startsWith(KeyRing.NAME) || name.startsWith(DirectoryEntry.JOIN.label())) {
      return false;
    }
    return path.startsWith(walDir)
        ? !EncryptedLogGuard.isPartOf(path)
        : path.startsWith(memberDir) && FILES.contains(name);
  }

  @Override
  public int currentKey() {
    return keys.current();
  }

  @Override
  public boolean acceptsPlainText() {
    return keys.plainText();
  }

  @Override
  public byte[] derive(int key, byte[] purpose) throws IOException {
    byte[] secret = keys.derive(key, purpose);
    if (secret == null) {
      throw new KeyException("the data key " + KeyRing.nameOf(key) + " is missing");
    }
    return secret;
  }

  @Override
  public void fillWithRandomBytes(byte[] target) {
    random.nextBytes(target);
  }
}
