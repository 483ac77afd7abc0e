package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The writes that a client has accepted and not ended, for which {@link BalsaClient#close} waits.
 * It holds their replies, because a write can take several requests. They form a linked ring,
 * because every write would pay for hashing. Thread-safe.
 */
final class PendingWrites {

  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClientEnvironment environment;

  /** Has no reply. Its monitor guards the fields of all links. */
  private final Link head = new Link(null);

  /** The place of one write. Outside the ring, it is its own neighbour. */
  final class Link {
    private final Reply<?> reply;
    private Link previous = this;
    private Link next = this;

    /** What a closing thread waits for, or null. The reply may need that thread to complete. */
    private CompletableFuture<Void> end;

    private Link(Reply<?> reply) {
      this.reply = reply;
    }

    /** Ends the write. May be repeated. */
    void remove() {
      CompletableFuture<Void> awaited;
      synchronized (head) {
        previous.next = next;
        next.previous = previous;
        previous = this;
        next = this;
        awaited = end;
      }
      if (awaited != null) {
        awaited.complete(null);
      }
    }
  }

  PendingWrites(ClientEnvironment environment) {
    this.environment = environment;
  }

  /** Adds a write once, before it begins. It stays until its outcome is known. */
  void add(Reply<?> reply) {
    Link link = new Link(reply);
    synchronized (head) {
      link.previous = head.previous;
      link.next = head;
      head.previous.next = link;
      head.previous = link;
      reply.pendingAt(link);
    }
  }

  boolean isEmpty() {
    synchronized (head) {
      return head.next == head;
    }
  }

  List<Reply<?>> replies() {
    List<Reply<?>> replies = new ArrayList<>();
    synchronized (head) {
      for (Link link = head.next; link != head; link = link.next) {
        replies.add(link.reply);
      }
    }
    return replies;
  }

  /** Waits briefly for the writes so far. Later ones do not prolong that; an interrupt ends it. */
  void awaitBriefly() {
    environment.await(CompletableFuture.allOf(ends()), CLOSE_NANOS);
  }

  private CompletableFuture<?>[] ends() {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    synchronized (head) {
      for (Link link = head.next; link != head; link = link.next) {
        if (!link.reply.isDone()) {
          link.end = link.end == null ? new CompletableFuture<>() : link.end;
          ends.add(link.end);
        }
      }
    }
    return ends.toArray(CompletableFuture<?>[]::new);
  }
}
