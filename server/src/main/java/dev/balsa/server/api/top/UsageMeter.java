package dev.balsa.server.api.top;

import com.google.protobuf.ByteString;
import dev.balsa.server.api.audit.JsonLine;
import dev.balsa.server.api.audit.KeyVisitor;
import dev.balsa.server.api.audit.LineWriter;
import dev.balsa.server.api.audit.RequestDescriber;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Measures the cost of the requests of the last seconds, by key, prefix, user, client and method.
 * Thread-safe.
 *
 * <p>Only a sample of the requests is measured ({@link Sampler}), and only the names with the
 * highest cost are kept ({@link HeavyHitters}), so that time and memory are bounded.
 */
public final class UsageMeter {

  /** A report covers one to two windows. */
  private static final long WINDOW_NANOS = 5_000_000_000L;

  /** Parsing this many operations of a transaction costs about as much as a usual sample. */
  private static final int OPERATIONS_PER_SAMPLE = 16;

  private static final int STRIPES = 256;

  /**
   * Threads share one budget: each is charged the samples that others took since its last one. This
   * limit keeps a quiet thread from paying for all of a busy one's.
   */
  private static final int MAX_SAMPLES_OF_OTHERS = 31;

  private final Authority authority;
  private final LongSupplier nanoTime;

  /**
   * The samplers, by thread ID. They are not thread-local, because requests to an embedded member
   * run on the application's threads, which may be countless and outlive the member.
   */
  private final AtomicReferenceArray<Stripe> stripes = new AtomicReferenceArray<>(STRIPES);

  private final AtomicLong samples = new AtomicLong();

  // Guarded by this.
  private Window before;
  private Window current;
  private final RecentCalls recent;

  /**
   * @param nanoTime a clock for measuring
   */
  public UsageMeter(Authority authority, LongSupplier nanoTime) {
    this.authority = authority;
    this.nanoTime = nanoTime;
    this.before = new Window(nanoTime.getAsLong());
    this.current = before;
    this.recent = new RecentCalls(before.startNanos);
  }

  /** The cost of the requests in one period of a few seconds. */
  static final class Window {

    private static final int KEYS = 512;
    private static final int PREFIXES = 512;
    private static final int CALLERS = 256;

    final long startNanos;
    final HeavyHitters.Usage total = new HeavyHitters.Usage();
    final HeavyHitters keys = new HeavyHitters(KEYS);
    final HeavyHitters prefixes = new HeavyHitters(PREFIXES);
    final HeavyHitters users = new HeavyHitters(CALLERS);
    final HeavyHitters clients = new HeavyHitters(CALLERS);
    final HeavyHitters methods = new HeavyHitters(CALLERS);

    private Window(long startNanos) {
      this.startNanos = startNanos;
    }

    private void add(MeasuredCall call) {
      int weight = call.weight();
      long bytes = call.bytes() * weight;
      long nanos = call.nanos() * weight;
      total.add(weight, bytes, nanos);
      methods.add(call.method(), weight, bytes, nanos);
      clients.add(call.client(), weight, bytes, nanos);
      if (!call.user().isEmpty()) {
        users.add(call.user(), weight, bytes, nanos);
      }
      int parts = Math.max(1, call.names().prefixes.size());
      for (ByteString key : call.names().keys) {
        keys.add(key, weight, bytes / parts, nanos / parts);
      }
      Set<ByteString> counted = new HashSet<>();
      for (List<ByteString> levels : call.names().prefixes) {
        for (ByteString prefix : levels) {
          prefixes.add(prefix, counted.add(prefix) ? weight : 0, bytes / parts, nanos / parts);
        }
      }
    }
  }

  /** Samples the requests of some threads, usually of one. Guarded by its monitor. */
  private static final class Stripe implements KeyVisitor {
    final Sampler sampler;
    long lastSample;

    /** Describes the requests, too; only their keys are used. */
    private final JsonLine line = JsonLine.withoutTexts();

    private final RequestDescriber describer = new RequestDescriber(line, this);
    private KeyNames keys;

    Stripe(long seed) {
      sampler = new Sampler(seed);
    }

    @Override
    public boolean visit(byte[] key, byte[] end) {
      return keys.visit(key, end);
    }

    @Override
    public boolean hasEnough() {
      return keys.hasEnough();
    }

    void readKeys(String method, byte[] request, KeyNames target) {
      keys = target;
      line.clear();
      describer.describe(method, request);
      sampler.charge(describer.operations() / OPERATIONS_PER_SAMPLE);
      keys = null;
    }
  }

  long now() {
    return nanoTime.getAsLong();
  }

  /**
   * Starts to measure a request.
   *
   * @param method the method's name without the service
   * @return null if the request is not sampled
   */
  public UsageSample sample(String method, byte[] request, long nowNanos) {
    Stripe stripe = stripe();
    synchronized (stripe) {
      int weight = stripe.sampler.next(nowNanos);
      if (weight == 0) {
        return null;
      }
      long number = samples.incrementAndGet();
      stripe.sampler.charge((int) Math.min(MAX_SAMPLES_OF_OTHERS, number - stripe.lastSample - 1));
      stripe.lastSample = number;
      UsageSample sample = new UsageSample(this, method, weight);
      sample.addBytes(request.length);
      stripe.readKeys(method, request, sample.keys());
      return sample;
    }
  }

  private Stripe stripe() {
    int index = (int) (Thread.currentThread().threadId() % STRIPES);
    if (stripes.get(index) == null) {
      stripes.compareAndSet(index, null, new Stripe(now()));
    }
    return stripes.get(index);
  }

  void add(
      String method,
      Credentials credentials,
      SocketAddress address,
      KeyNames names,
      int weight,
      long bytes,
      long nanos) {
    MeasuredCall call =
        new MeasuredCall(
            method, userOf(credentials), clientOf(address), names, weight, bytes, nanos, now());
    synchronized (this) {
      window().add(call);
      recent.add(call);
    }
  }

  /** The current window; removes expired ones. */
  private Window window() {
    long now = now();
    if (now - current.startNanos >= WINDOW_NANOS) {
      boolean isRecent = now - current.startNanos < 2 * WINDOW_NANOS;
      before = isRecent ? current : new Window(now - WINDOW_NANOS);
      current = new Window(now);
    }
    return current;
  }

  /** A report of the last seconds. */
  public synchronized UsageReport report() {
    Window now = window();
    return UsageReport.of(before == now ? List.of(now) : List.of(before, now), now());
  }

  /** A report of the calls that pass a filter. Under load, it covers fewer seconds. */
  public UsageReport report(UsageFilter filter) {
    if (filter.acceptsAll()) {
      return report();
    }
    long now = now();
    Window window;
    List<MeasuredCall> calls;
    synchronized (this) {
      window = new Window(now - Math.min(2 * WINDOW_NANOS, now - recent.completeSinceNanos()));
      calls = recent.toList();
    }
    for (MeasuredCall call : calls) {
      if (call.endedNanos() - window.startNanos >= 0 && filter.accepts(call)) {
        window.add(call);
      }
    }
    return UsageReport.of(List.of(window), now);
  }

  private String userOf(Credentials credentials) {
    AuthSnapshot now = authority.snapshot();
    Caller caller = now.isEnabled() ? authority.identify(credentials, now) : null;
    String name = caller == null ? credentials.commonName() : caller.user();
    return name == null ? "" : name;
  }

  /** Formats the address of a client's connection. */
  public static String textOf(SocketAddress address) {
    return LineWriter.textOf(address);
  }

  /** The client's address without the port, which differs for each connection. */
  private static Object clientOf(SocketAddress address) {
    return address instanceof InetSocketAddress inet
        ? inet.getAddress()
        : LineWriter.textOf(address);
  }
}
