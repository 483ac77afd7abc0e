package dev.balsa.comparison;

import java.time.Duration;

/** A member of one of the systems inside this process, and its client. Thread-safe. */
interface Coordinator {

  /** How long a lock stays held after its owner died. */
  Duration SESSION = Duration.ofSeconds(10);

  boolean isLeader();

  /** Writes a small value through consensus. */
  void write() throws Exception;

  /** A distributed lock, which the thread that acquired it releases. */
  record Mutex(Operation lock, Operation unlock) {

    void lockAndUnlock() throws Exception {
      lock.run();
      unlock.run();
    }
  }

  /** One step of a load. */
  interface Operation {
    void run() throws Exception;
  }

  Mutex mutex(String name);

  /** Adds 1 to the counter. */
  void increment() throws Exception;

  long counter() throws Exception;

  Records records();
}
