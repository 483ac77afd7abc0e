package dev.balsa.server.storage.store;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.EncryptedBackend;
import dev.balsa.mvcc.backend.RecordCipher;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.RocksConfig;
import dev.balsa.mvcc.backend.ScratchSpace;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.memory.JvmHeap;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Opens the stores in a member's directory.
 *
 * @param cipher encrypts their records; empty if they are in plain text
 * @param background syncs files with cached values
 */
record StoreBackends(
    Supplier<Optional<RecordCipher>> cipher, Consumer<Runnable> background, RocksConfig sizes) {

  static final StoreBackends PLAIN = new StoreBackends(Optional::empty, Runnable::run);

  /** With the sizes of a server, for a store that is opened only briefly. */
  StoreBackends(Supplier<Optional<RecordCipher>> cipher, Consumer<Runnable> background) {
    this(cipher, background, RocksConfig.forHeap(JvmHeap.maxBytes()));
  }

  /** Opens a member's store. Uses the system clock, because the disk is a real one. */
  Backend open(Path directory) {
    Optional<RecordCipher> known = cipher.get();
    boolean encrypts = known.isPresent() && known.get().encrypts();
    ScratchSpace.Factory scratch =
        ScratchSpace.inFile(SystemEnvironment.SYSTEM_CLOCK::nanoTime, background);
    Supplier<Backend> raw = () -> RocksBackend.open(directory, sizes, scratch, encrypts);
    return known.isPresent() ? EncryptedBackend.open(raw, known.get()) : raw.get();
  }

  Backend openReadOnly(Path directory) {
    Backend raw = RocksBackend.openReadOnly(directory);
    return cipher.get().<Backend>map(known -> EncryptedBackend.readOnly(raw, known)).orElse(raw);
  }

  boolean areEncrypted() {
    return cipher.get().isPresent();
  }
}
