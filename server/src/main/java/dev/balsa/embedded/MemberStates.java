package dev.balsa.embedded;

import dev.balsa.client.LocalChannelFactory.Outage;
import dev.balsa.server.platform.logging.Log;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The states of the members of an {@link EmbeddedBalsa}. Clients learn of a change before the
 * application does, so that a listener can use them at once. Thread-safe.
 */
final class MemberStates {

  private final EmbeddedSettings settings;
  private final EmbeddedThreads threads;
  private final List<Runnable> clients = new CopyOnWriteArrayList<>();
  private volatile Optional<Outage> outage = Optional.empty();
  private volatile boolean closed;

  // Guarded by this.
  private final Map<EmbeddedMember, StateChange> latest = new LinkedHashMap<>();
  private final List<Consumer<StateChange>> listeners = new ArrayList<>();
  private final Queue<Runnable> undelivered = new ArrayDeque<>();

  /** Null if no thread delivers. It may have died for lack of memory. */
  private Thread deliverer;

  /** Whether an error has kept clients or listeners from learning of a change. */
  private boolean unannounced;

  MemberStates(EmbeddedSettings settings, EmbeddedThreads threads) {
    this.settings = settings;
    this.threads = threads;
  }

  /** Records and announces the state of a member. May be repeated, also after it has thrown. */
  synchronized void set(StateChange change) {
    if (!change.equals(latest.put(change.member(), change)) || unannounced) {
      unannounced = true;
      updateClients();
      undelivered.addAll(listeners.stream().map(each -> delivery(each, change)).toList());
      unannounced = false;
    }
    startDelivery();
  }

  synchronized StateChange of(EmbeddedMember member) {
    return latest.get(member);
  }

  /** Returns the state of a running member if there is one, or else of one that may run again. */
  synchronized StateChange overall() {
    for (EmbeddedState state :
        List.of(EmbeddedState.RUNNING, EmbeddedState.STARTING, EmbeddedState.STOPPED)) {
      for (StateChange each : latest.values()) {
        if (each.state() == state) {
          return each;
        }
      }
    }
    return latest.values().iterator().next();
  }

  /** Tells the clients whether a member serves them, or will again. */
  synchronized void updateClients() {
    StateChange now = overall();
    if (now.state() == EmbeddedState.RUNNING) {
      outage = Optional.empty();
    } else if (closed) {
      outage = Optional.of(new Outage("the EmbeddedBalsa is closed", now.cause(), true, List.of()));
    } else {
      // A test repairs the members that it has broken, and expects its clients to continue.
      boolean permanent =
          now.cause().isPresent()
              && !settings.breakable()
              && latest.values().stream()
                  .noneMatch(each -> each.member().lifecycle().recoversFrom(each.state()));
      outage =
          Optional.of(
              new Outage(
                  "the embedded " + now,
                  now.cause(),
                  permanent,
                  now.member().lifecycle().fallback()));
    }
    for (Runnable client : clients) {
      try {
        client.run();
      } catch (RuntimeException e) { // such as an unreadable certificate
        Log.writeError(settings.log(), "a client cannot use the other members", e);
      }
    }
  }

  /** Returns why no member serves clients; empty if one does. */
  Optional<Outage> outage() {
    return outage;
  }

  void addClient(Runnable onChange) {
    clients.add(onChange);
  }

  void removeClient(Runnable onChange) {
    clients.remove(onChange);
  }

  /** Adds a listener, which first receives the current state of each member. */
  synchronized void listen(Consumer<StateChange> listener) {
    listeners.add(listener);
    latest.values().forEach(change -> undelivered.add(delivery(listener, change)));
    startDelivery();
  }

  private static Runnable delivery(Consumer<StateChange> listener, StateChange change) {
    return () -> listener.accept(change);
  }

  /** Uses a thread of its own, because a listener may stop or start the member, or end the JVM. */
  private void startDelivery() {
    if (!undelivered.isEmpty() && (deliverer == null || !deliverer.isAlive())) {
      deliverer = threads.spawn("state-listener", this::deliverAll);
    }
  }

  private void deliverAll() {
    for (Runnable next = nextDelivery(); next != null; next = nextDelivery()) {
      try {
        next.run();
      } catch (RuntimeException | Error e) {
        Log.writeError(settings.log(), "a listener of onStateChange() failed", e);
      }
    }
  }

  private synchronized Runnable nextDelivery() {
    if (undelivered.isEmpty()) {
      deliverer = null;
    }
    return undelivered.poll();
  }

  /** Notes that no member will start again. */
  synchronized void close() {
    closed = true;
    updateClients();
  }

  boolean isClosed() {
    return closed;
  }
}
