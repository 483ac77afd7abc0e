package dev.balsa.server.api.top;

import dev.balsa.server.state.auth.Credentials;
import java.net.SocketAddress;

/**
 * Measures the cost of one sampled call. Thread-safe: threads usually work on a call one after
 * another, but sometimes two at once.
 */
public final class UsageSample {

  private final UsageMeter meter;
  private final String method;
  private final int weight;
  private final KeyNames keys = new KeyNames();
  private long bytes;
  private long nanos;
  private int working;
  private boolean ended;
  private Credentials credentials;
  private SocketAddress address;

  UsageSample(UsageMeter meter, String method, int weight) {
    this.meter = meter;
    this.method = method;
    this.weight = weight;
  }

  KeyNames keys() {
    return keys;
  }

  /** A thread starts working on the call; returns the start time. */
  public synchronized long startWork() {
    working++;
    return meter.now();
  }

  /** The thread that started at this time stops working on the call. */
  public synchronized void stopWork(long since) {
    working--;
    nanos += meter.now() - since;
    reportIfDone();
  }

  /** Adds time that a thread spent on the call. */
  public synchronized void addWork(long more) {
    nanos += more;
  }

  /** Adds bytes that were received or sent. */
  public synchronized void addBytes(long more) {
    bytes += more;
  }

  /** The call has ended; it is counted as soon as no thread works on it any more. */
  public synchronized void ended(Credentials caller, SocketAddress from) {
    ended = true;
    credentials = caller;
    address = from;
    reportIfDone();
  }

  private void reportIfDone() {
    if (ended && working == 0) {
      ended = false;
      meter.add(method, credentials, address, keys, weight, bytes, nanos);
    }
  }
}
