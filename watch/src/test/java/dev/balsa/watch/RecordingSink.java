package dev.balsa.watch;

import java.util.ArrayList;
import java.util.List;

/**
 * A transport that records messages, accepts a set number of them, and throws if the hub sends one
 * without checking {@link #isReady}.
 */
final class RecordingSink implements WatchSink {

  final List<WatchMessage> messages = new ArrayList<>();

  /** Whether the hub may send until it flushes, once it has found the transport ready. */
  boolean takesBursts;

  private int room = Integer.MAX_VALUE;
  private boolean asked;
  private int unflushed;
  private int flushes;

  /** Sets how many more messages the transport accepts. */
  void room(int messagesToTake) {
    room = messagesToTake;
  }

  @Override
  public boolean isReady() {
    asked = room > 0;
    return asked;
  }

  @Override
  public void send(WatchMessage message) {
    if (!asked && !(takesBursts && unflushed > 0)) {
      throw new IllegalStateException("sent without asking: " + message);
    }
    asked = false;
    room--;
    unflushed++;
    messages.add(message);
  }

  @Override
  public void flush() {
    unflushed = 0;
    flushes++;
  }

  /** Returns the number of messages since the last flush. */
  int unflushed() {
    return unflushed;
  }

  /** Returns how often the sink was flushed. */
  int flushes() {
    return flushes;
  }

  /** Returns every message as text: its type, the watcher's id and the header's revision. */
  List<String> log() {
    return messages.stream().map(Texts::of).toList();
  }
}
