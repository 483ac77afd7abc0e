package dev.balsa.server;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.StoreDirectory;
import dev.balsa.wal.disk.FileDisk;
import java.time.Duration;

/** The system's clock with a wrong time of day. */
record ShiftedClock(Duration shift) implements Clock {

  @Override
  public long nanoTime() {
    return SystemEnvironment.SYSTEM_CLOCK.nanoTime();
  }

  @Override
  public long wallMillis() {
    return SystemEnvironment.SYSTEM_CLOCK.wallMillis() + shift.toMillis();
  }

  /** Returns the real platform with this clock. */
  ServerPlatform platformFor(BalsaConfig config) {
    ServerPlatform real = ServerPlatform.ofTheMachine(config);
    if (shift.isZero()) {
      return real;
    }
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
