package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.restore.BackupListing;
import dev.balsa.server.storage.restore.BackupReader;
import dev.balsa.server.storage.restore.NewestState;
import dev.balsa.server.storage.restore.RestorableState;
import dev.balsa.server.storage.restore.SavedSnapshot;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The place that a member's settings name for a restore: a snapshot, a directory or a bucket. */
record RestoreSource(BalsaConfig config, Environment environment, BackupStore store) {

  private Path path() {
    return store.path("").toAbsolutePath();
  }

  /** Whether both settings name one directory or bucket, without following links. */
  boolean isSamePlace(RestoreSource other) {
    return (store.isLocal() && other.store.isLocal())
        ? path().normalize().equals(other.path().normalize())
        : store.toString().equals(other.store.toString());
  }

  /** Changes with the content, and is much cheaper than a search. */
  List<?> version() throws IOException {
    Optional<Instant> written = store.timeAsFile();
    return written.isPresent() ? List.of(written.get()) : store.list();
  }

  /** Lists the directory or the bucket. */
  BackupListing list() throws IOException {
    // The store takes a directory that it cannot reach for one that it has yet to create.
    if (store.isLocal()) {
      Path nearest = path();
      while (nearest.getParent() != null && Files.notExists(nearest, LinkOption.NOFOLLOW_LINKS)) {
        nearest = nearest.getParent();
      }
      if (!Files.isDirectory(nearest)) {
        throw new IOException(nearest + " is not an accessible directory");
      }
    }
    return BackupListing.of(store, config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN));
  }

  /**
   * Finds what {@code --balsa-restore-from} means. The operator has named this place, so the name
   * of the cluster only chooses among several.
   *
   * @return empty if nothing is there
   * @throws IOException if what is there cannot be restored
   */
  Optional<RestorableState> find() throws IOException {
    Optional<Instant> written = store.timeAsFile();
    if (written.isPresent()) {
      return Optional.of(SavedSnapshot.verify(store, written.get(), identities(), scratch()));
    }
    BackupListing listing = list();
    if (listing.own().isEmpty() || !JoinSettings.isOn(config)) {
      listing = BackupListing.ofAll(listing.files());
    }
    if (!listing.isEmpty()) {
      return Optional.of(newest(listing));
    } else if (listing.unknownEntries().isEmpty()) {
      return Optional.empty();
    }
    throw new IOException(
        "it has no scheduled backups (balsa-….db), but %s; name the snapshot or the folder itself"
            .formatted(listing.unknownEntries()));
  }

  /** Finds the newest state of the listing's own backups. */
  NewestState newest(BackupListing listing) throws IOException {
    return NewestState.find(
        new BackupReader(store, identities(), scratch()),
        listing,
        restorer(),
        Instant.ofEpochMilli(environment.clock().wallMillis()));
  }

  NewestState.Restorer restorer() {
    return new NewestState.Restorer(
        config.get(JoinSettings.JOIN).replaceAll("\\s", ""),
        config.initialAdvertisePeerUrls().stream().map(URI::toString).toList());
  }

  /** Read only when it is needed: a member that joins a running cluster may not have the file. */
  private Identities identities() throws IOException {
    String file = config.get(BackupSettings.IDENTITY);
    try {
      return file.isEmpty() ? Identities.NONE : Identities.read(Path.of(file));
    } catch (NoSuchFileException e) {
      throw new IOException(BackupSettings.IDENTITY + ": " + file + " does not exist", e);
    }
  }

  private Path scratch() {
    return config.dataDir().toAbsolutePath();
  }
}
