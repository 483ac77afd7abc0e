package dev.balsa.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.springframework.session.MapSession;
import org.springframework.session.Session;

/**
 * One request's copy of a session, which knows what the request has changed. Thread-safe, because
 * an asynchronous request has several threads.
 *
 * <p>An attribute has changed if its serialized form has. Calls of {@link #setAttribute} would not
 * tell: an application may change a value in place, and Spring sets every session-scoped bean again
 * that a request has merely read.
 */
final class StoreSession implements Session {

  private static final byte[] ABSENT = {};
  private static final Duration NEVER = Duration.ofSeconds(-1);

  private final MapSession copy;
  private final SessionSerializer serializer;
  private final UnaryOperator<String> moveToNewId;

  // As of the load or the last save.
  private Instant savedAccess;
  private Duration savedInterval;

  /** Has only the attributes that the request has used. */
  private final Map<String, byte[]> savedAttributes = new HashMap<>();

  StoreSession(MapSession copy, SessionSerializer serializer, UnaryOperator<String> moveToNewId) {
    this.copy = copy;
    this.serializer = serializer;
    this.moveToNewId = moveToNewId;
    savedAccess = copy.getLastAccessedTime();
    savedInterval = copy.getMaxInactiveInterval();
  }

  /** For servlets, a timeout of zero means never; a {@link MapSession} would expire at once. */
  static Duration interval(Duration timeout) {
    return timeout.isPositive() ? timeout : NEVER;
  }

  /** Hands the changes, if there are any, to a store that applies them to its current session. */
  synchronized void saveChanges(Consumer<Consumer<MapSession>> store) {
    Map<String, byte[]> forms = new HashMap<>();
    Map<String, Object> values = new HashMap<>(); // null for a removed one
    savedAttributes.forEach(
        (name, saved) -> {
          byte[] form = serialized(name, copy.getAttribute(name));
          if (!Arrays.equals(form, saved)) {
            forms.put(name, form);
            values.put(name, form.length == 0 ? null : serializer.readBack(subject(name), form));
          }
        });
    Instant access = copy.getLastAccessedTime();
    Duration interval = copy.getMaxInactiveInterval();
    if (forms.isEmpty() && access.equals(savedAccess) && interval.equals(savedInterval)) {
      return;
    }
    store.accept(
        stored -> {
          values.forEach(stored::setAttribute);
          // A slow request must not undo a later one's access, but a caller may set the time back.
          if (access.isAfter(stored.getLastAccessedTime()) || access.isBefore(savedAccess)) {
            stored.setLastAccessedTime(access);
          }
          if (!interval.equals(savedInterval)) {
            stored.setMaxInactiveInterval(interval);
          }
        });
    savedAttributes.putAll(forms);
    savedAccess = access;
    savedInterval = interval;
  }

  private byte[] serialized(String name, Object value) {
    return value == null ? ABSENT : serializer.write(subject(name), value);
  }

  private static String subject(String name) {
    return "the session attribute \"" + name + "\"";
  }

  private void beforeUse(String name) {
    savedAttributes.computeIfAbsent(name, any -> serialized(name, copy.getAttribute(name)));
  }

  @Override
  @SuppressWarnings("TypeParameterUnusedInFormals") // Spring's signature
  public synchronized <T> T getAttribute(String name) {
    beforeUse(name);
    return copy.getAttribute(name);
  }

  /** Refuses a value here, because the save may come when the response has been sent. */
  @Override
  public synchronized void setAttribute(String name, Object value) {
    beforeUse(name);
    byte[] form = serialized(name, value);
    if (value != null && !Arrays.equals(form, savedAttributes.get(name))) {
      var unused = serializer.readBack(subject(name), form);
    }
    copy.setAttribute(name, value);
  }

  @Override
  public void removeAttribute(String name) {
    setAttribute(name, null);
  }

  @Override
  public synchronized Set<String> getAttributeNames() {
    return copy.getAttributeNames();
  }

  @Override
  public synchronized String getId() {
    return copy.getId();
  }

  /** Takes effect at once, because a logout in the same request deletes only the new ID. */
  @Override
  public synchronized String changeSessionId() {
    copy.setId(moveToNewId.apply(copy.getId()));
    return copy.getId();
  }

  @Override
  public synchronized Instant getCreationTime() {
    return copy.getCreationTime();
  }

  @Override
  public synchronized Instant getLastAccessedTime() {
    return copy.getLastAccessedTime();
  }

  @Override
  public synchronized void setLastAccessedTime(Instant time) {
    copy.setLastAccessedTime(time);
  }

  @Override
  public synchronized Duration getMaxInactiveInterval() {
    return copy.getMaxInactiveInterval();
  }

  @Override
  public synchronized void setMaxInactiveInterval(Duration timeout) {
    copy.setMaxInactiveInterval(interval(timeout));
  }

  @Override
  public synchronized boolean isExpired() {
    return copy.isExpired();
  }
}
