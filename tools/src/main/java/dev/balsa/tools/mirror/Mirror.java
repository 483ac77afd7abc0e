package dev.balsa.tools.mirror;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.ClusterRestoredException;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.Header;
import java.util.List;

/**
 * A mirror, from its first copy or from the position of an earlier run; see the package
 * documentation. It runs on one thread and may be killed at any time.
 */
public final class Mirror {

  private final BalsaClient source;
  private final Destination destination;
  private final MirrorConfig config;
  private final MirrorWatcher watcher;
  private final RetryPolicy retry;

  /**
   * Creates a mirror without starting it.
   *
   * @param source read only
   * @param destination written to
   */
  public Mirror(
      BalsaClient source, BalsaClient destination, MirrorConfig config, MirrorWatcher watcher) {
    this.source = source;
    this.config = config;
    this.watcher = watcher;
    this.retry = new RetryPolicy(watcher);
    this.destination = new Destination(destination, config, retry);
  }

  /**
   * Mirrors until it is stopped or, if so configured, until the destination is up to date.
   *
   * @throws MirrorException if it cannot continue; the message is for the operator
   * @throws dev.balsa.client.BalsaException if a server refuses a request, or is unavailable when
   *     the mirror is stopped
   */
  public void run() {
    begin();
    while (!watcher.isStopped()) {
      try {
        if (destination.position().phase() == MirrorPosition.Phase.FOLLOW
            || new BaseCopy(source, destination, config, retry, watcher).run()) {
          new ChangeReplicator(source, destination, config, retry, watcher).run();
        }
        return;
      } catch (ClusterRestoredException e) {
        // Copying again would delete what the destination has and the source has lost.
        throw new MirrorException(
            "source: "
                + e.getMessage()
                + ". To start over, delete the key "
                + config.positionKey().utf8());
      } catch (CompactedException e) {
        if (config.firstRevision() > 0) {
          throw new MirrorException(
              "the source has compacted revision " + (destination.position().revision() + 1));
        }
        watcher.onMessage("the source has compacted the next revision: copying all keys again");
        copyFrom(now());
      }
    }
  }

  private void begin() {
    destination.load();
    Header now = now();
    MirrorPosition found = destination.position();
    if (found == null && config.firstRevision() > 0) {
      long done = Math.min(config.firstRevision() - 1, now.revision());
      destination.write(List.of(), MirrorPosition.following(now.clusterId(), done, 0));
    } else if (found == null) {
      requireRoom();
      copyFrom(now);
    } else if (found.clusterId() != now.clusterId()) {
      throw new MirrorException(
          "the destination was mirrored from another cluster, "
              + Long.toHexString(found.clusterId())
              + "; this one is "
              + Long.toHexString(now.clusterId())
              + ". To start over, delete the key "
              + config.positionKey().utf8());
    } else if (found.revision() > now.revision()) {
      throw new MirrorException(
          "the source is at revision "
              + now.revision()
              + ", but was mirrored up to "
              + found.revision()
              + ": it was restored from an older backup. To start over, delete the key "
              + config.positionKey().utf8());
    } else {
      watcher.onMessage("resuming after revision " + found.revision());
    }
  }

  private void requireRoom() {
    long count = config.overwrites() ? 0 : destination.count();
    if (count > 0) {
      throw new MirrorException(
          "the destination already has "
              + count
              + " keys in this range; use --overwrite to replace or delete them");
    }
  }

  private void copyFrom(Header now) {
    MirrorPosition begin = MirrorPosition.copying(now.clusterId(), now.revision(), Bytes.EMPTY);
    destination.write(List.of(), begin);
  }

  private Header now() {
    Get nothing = Get.key(config.positionKey()).countOnly();
    return retry.call("the source", () -> source.kv().get(nothing)).header();
  }
}
