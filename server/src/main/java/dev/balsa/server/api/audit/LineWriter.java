package dev.balsa.server.api.audit;

import dev.balsa.server.api.audit.AuditedRequest.Ended;
import dev.balsa.server.api.audit.JsonLine.Name;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.LineQueue;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.Sampling;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the audit log lines of one thread. Not thread-safe.
 *
 * <p>An event loop writes the lines of a turn together when it has handled what is due, and passes
 * them to the queue at once. Code and data of the log then stay in the processor's caches from line
 * to line, and threads do not wait for each other's caches with each one.
 */
public final class LineWriter {

  private static final Log LOG = Log.of(LineWriter.class);

  /** Lines of this total size are passed on before the turn ends. */
  private static final int MAX_GATHERED_BYTES = 32 << 10;

  private static final int MAX_GATHERED_LINES = 256;

  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final int FRACTION_DIGITS = 6;
  private static final long ASK_NANOS = 50_000_000;
  private static final byte[] TIME = JsonLine.ascii("{\"time\":\"");
  private static final byte[] END_OF_TIME = JsonLine.ascii("Z\"");

  private static final Name BY = Name.of("by");
  private static final Name REVISION = Name.of("revision");
  private static final Name DROPPED = Name.of("dropped_lines");
  private static final Name REASON = Name.of("reason");
  private static final Name USER = Name.of("user");
  private static final Name RESULT = Name.of("result");
  private static final Name ERROR = Name.of("error");
  private static final Name DURATION = Name.of("duration_ms");
  private static final Name OK_DURATION =
      new Name(JsonLine.ascii(",\"result\":\"OK\",\"duration_ms\":"), null, null);
  private static final byte[] END = JsonLine.ascii("}\n");

  private final AuditFilter filter;
  private final boolean strict;
  private final Clock clock;
  private final LineQueue queue;
  private final JsonLine line = new JsonLine();

  /** The number of complete lines in {@link #line}. */
  private int lines;

  private final RequestDescriber describer;

  /** The requests that have ended in this turn. */
  private final List<Ended> ended = new ArrayList<>();

  private final Runnable writeEnded = this::writeEnded;

  /** Limits the messages about lines that cannot be written. */
  private final Sampling failures = new Sampling();

  /** The time of day when it was last read from the clock, and when that was. */
  private long micros;

  private long askedNanos;

  private long second = Long.MIN_VALUE;

  /** The start of the lines of that second, up to the decimal point. */
  private byte[] secondText;

  /**
   * @param strict whether requests may have reserved room for their lines
   */
  LineWriter(AuditFilter filter, KeyFilter keys, boolean strict, Clock clock, LineQueue queue) {
    this.filter = filter;
    this.strict = strict;
    this.clock = clock;
    this.queue = queue;
    this.describer = new RequestDescriber(line, keys);
  }

  /** Logs a request, with the others that end in this turn. */
  void add(Ended request) {
    ended.add(request);
    boolean scheduled =
        ended.size() > 1 || (!strict && request.request().client().atEndOfTurn().test(writeEnded));
    if (!scheduled || ended.size() == MAX_GATHERED_LINES) {
      writeEnded();
    }
  }

  private void writeEnded() {
    try {
      for (Ended each : ended) {
        int start = line.length();
        try {
          write(each);
        } catch (RuntimeException | Error e) { // the other lines must not be lost too
          line.truncate(start);
          failed(each.endedNanos(), e);
        }
        if (strict || line.length() > MAX_GATHERED_BYTES) {
          passOn(each.reserved());
        }
      }
    } finally {
      ended.clear();
      passOn(false);
    }
  }

  /** Writes a line about one that is missing. */
  private void failed(long nanos, Throwable cause) {
    if (failures.admits(nanos)) {
      LOG.error("failed to write a line of the audit log", cause);
    }
    dropped(nanos, 1, "internal error; see the server log");
    end();
  }

  private void write(Ended ended) {
    AuditedRequest request = ended.request();
    MethodAudit method = request.method();
    String user = request.user();
    if (!filter.logsUser(user, request.client().commonName())) {
      return;
    }
    begin(ended.endedNanos());
    line.raw(method.name());
    if (!user.isEmpty()) {
      line.text(USER, user);
    }
    line.raw(request.client().fields());
    if (request.fields().isText()) {
      line.raw(request.fields().kept());
    } else {
      method.describe(request.fields().kept(), describer);
    }
    if (ended.answer() != null) {
      line.keyChange(method.changesKeys());
      ended.answer().describe(line);
    }
    end(ended);
  }

  private void end(Ended ended) {
    if (ended.nanos() >= 0 && ended.error() == null && ended.result().equals("OK")) {
      line.millis(OK_DURATION, ended.nanos());
    } else {
      line.text(RESULT, ended.result());
      if (ended.error() != null) {
        line.text(ERROR, ended.error());
      }
      if (ended.nanos() >= 0) {
        line.millis(DURATION, ended.nanos());
      }
    }
    end();
  }

  /** The part of a line that is about the request; null if the request is not logged. */
  RequestFields describe(MethodAudit method, byte[] message) {
    int start = line.length();
    try {
      return method.describe(message, describer) ? RequestFields.of(message, line, start) : null;
    } finally {
      line.truncate(start);
    }
  }

  /** Logs a command of the member itself. */
  void command(String name, byte[] body, long revision) {
    long now = clock.nanoTime();
    int start = line.length();
    try {
      begin(now);
      line.text(MethodAudit.METHOD, name);
      line.text(BY, "server");
      describer.describe(name, body);
      line.number(REVISION, revision);
      end();
    } catch (RuntimeException | Error e) { // the thread that applies the log must go on
      line.truncate(start);
      failed(now, e);
    }
    passOn(false);
  }

  /** The line that reports how many lines were dropped. */
  byte[] dropped(long count) {
    dropped(clock.nanoTime(), count, "the disk or log consumer was too slow or full");
    line.raw(END);
    return line.toArray();
  }

  private void dropped(long nanos, long count, String reason) {
    begin(nanos);
    line.number(DROPPED, count);
    line.text(REASON, reason);
  }

  /**
   * Starts a line with the time of a recent event.
   *
   * @param nanos the clock's {@code nanoTime}, which is faster to read than the time of day
   */
  private void begin(long nanos) {
    beginAt(timeOf(nanos));
  }

  /** The time of day of a recent event, in microseconds. */
  private long timeOf(long nanos) {
    if (micros == 0 || nanos - askedNanos > ASK_NANOS) {
      micros = clock.wallMicros();
      askedNanos = clock.nanoTime();
    }
    return micros + (nanos - askedNanos) / 1_000;
  }

  private void beginAt(long micros) {
    long now = Math.floorDiv(micros, MICROS_PER_SECOND);
    if (now != second) {
      second = now;
      secondText = text(LocalDateTime.ofEpochSecond(now, 0, ZoneOffset.UTC));
    }
    line.raw(secondText);
    line.decimals((int) (micros - now * MICROS_PER_SECOND), FRACTION_DIGITS);
    line.raw(END_OF_TIME);
  }

  private static byte[] text(LocalDateTime time) {
    JsonLine text = new JsonLine();
    text.raw(TIME);
    text.decimals(time.getYear(), 4);
    text.raw('-');
    text.decimals(time.getMonthValue(), 2);
    text.raw('-');
    text.decimals(time.getDayOfMonth(), 2);
    text.raw('T');
    text.decimals(time.getHour(), 2);
    text.raw(':');
    text.decimals(time.getMinute(), 2);
    text.raw(':');
    text.decimals(time.getSecond(), 2);
    text.raw('.');
    return text.toArray();
  }

  /** Formats an address like {@code ss} and {@code netstat}. */
  public static String textOf(SocketAddress address) {
    if (address instanceof InetSocketAddress inet) {
      String host = inet.getAddress().getHostAddress();
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + inet.getPort();
    }
    return address != null && address.getClass().getSimpleName().contains("DomainSocket")
        ? "unix-socket"
        : "in-process";
  }

  private void end() {
    line.raw(END);
    lines++;
  }

  /**
   * Passes the lines to the queue.
   *
   * @param reserved whether space was reserved for them
   */
  private void passOn(boolean reserved) {
    if (lines > 0) {
      queue.add(line.array(), line.length(), lines, reserved);
    }
    lines = 0;
    line.clear();
  }
}
