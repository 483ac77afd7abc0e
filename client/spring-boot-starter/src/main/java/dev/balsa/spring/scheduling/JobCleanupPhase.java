package dev.balsa.spring.scheduling;

import org.springframework.context.SmartLifecycle;

/**
 * The shutdown phase after that of {@link JobLifecycle}. A run is interrupted at the moment when
 * Spring stops waiting for that phase, and still needs its beans and the client to clean up.
 */
record JobCleanupPhase(JobLifecycle jobs) implements SmartLifecycle {

  @Override
  public void start() {}

  @Override
  public boolean isRunning() {
    return !jobs.stopped().isDone();
  }

  @Override
  public void stop() {
    jobs.stopped().join();
  }

  @Override
  public int getPhase() {
    return jobs.getPhase() - 1;
  }
}
