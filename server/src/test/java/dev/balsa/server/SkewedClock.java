package dev.balsa.server;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.disk.FileDisk;
import java.time.Duration;
import java.time.Instant;

/**
 * The machine's clocks plus offsets that a test sets. {@link #applyTo} gives them to a client, and
 * {@link #platformFor} to a server. Thread-safe.
 */
public class SkewedClock extends dev.balsa.client.env.SystemEnvironment implements Clock {

  private volatile Duration monotonicSkew = Duration.ZERO;
  private volatile Duration wallSkew;

  /** A clock whose time of day is ahead by this much. */
  public SkewedClock(Duration wallSkew) {
    this.wallSkew = wallSkew;
  }

  /** A clock whose time of day starts at this instant. */
  public SkewedClock(Instant now) {
    this(Duration.ofMillis(now.toEpochMilli() - System.currentTimeMillis()));
  }

  public void setMonotonicSkew(Duration skew) {
    monotonicSkew = skew;
  }

  public void setWallSkew(Duration skew) {
    wallSkew = skew;
  }

  @Override
  public long nanoTime() {
    return super.nanoTime() + monotonicSkew.toNanos();
  }

  @Override
  public long wallMillis() {
    return super.wallMillis() + wallSkew.toMillis();
  }

  /** Returns the real platform with this clock. */
  ServerPlatform platformFor(BalsaConfig config) {
    ServerPlatform real = ServerPlatform.ofTheMachine(config);
    DataEncryption encryption = new DataEncryption(config, new FileDisk());
    real.environment().close();
    return new ServerPlatform(
        new SystemEnvironment(config.name(), this, encryption.disk(), Thread::new),
        new StoreDirectory(config, encryption),
        real.log(),
        real.peers(),
        real.inProcessAddress(),
        real.listens(),
        real.calls());
  }
}
