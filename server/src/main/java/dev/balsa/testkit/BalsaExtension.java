package dev.balsa.testkit;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * JUnit extension that starts and stops servers around tests. {@link BalsaTest} registers it. To
 * configure the servers with a builder, register it as a field:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final BalsaExtension BALSA =          // static: one for the class; else one for each test
 *     new BalsaExtension(EmbeddedBalsa.builder().members(3).breakable().listen());
 * }</pre>
 */
public final class BalsaExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        InvocationInterceptor,
        ParameterResolver {

  private static final String SERVER = "server";
  private static final String FIXTURE = "fixture";

  /**
   * Starts a server from the builder; null if the annotation of the test class has the settings.
   */
  private final Supplier<EmbeddedBalsa> starter;

  /** Used by {@link BalsaTest}. */
  public BalsaExtension() {
    this.starter = null;
  }

  /** Creates an extension whose servers are built with this builder. */
  public BalsaExtension(EmbeddedBalsa.Builder builder) {
    this.starter = builder::start;
  }

  /** The data with which the tests of a class start. */
  private interface Fixture {
    Fixture EMPTY = SharedServerReset.EMPTY::apply;

    void restore(EmbeddedBalsa balsa);

    static Fixture of(EmbeddedBalsa balsa) {
      try {
        return SharedServerReset.toCurrentData(balsa.client())::apply;
      } catch (BalsaException e) { // the first test needs no reset, so it can still run
        return any -> {
          throw new IllegalStateException("cannot read the data that @BeforeAll has stored", e);
        };
      }
    }
  }

  /**
   * A running server. Tests that share it run one after another, even if JUnit runs tests in
   * parallel.
   */
  private static final class Running {
    private final EmbeddedBalsa balsa;
    private final ReentrantLock turn = new ReentrantLock();

    // Guarded by turn.
    private String test;

    /** What the server holds; null once a test may have changed it. */
    private Fixture intact = Fixture.EMPTY;

    private Running(EmbeddedBalsa balsa) {
      this.balsa = balsa;
    }

    private void begin(String next, Fixture fixture) {
      if (turn.isHeldByCurrentThread()) { // it would wait for the test that waits for it
        throw new IllegalStateException(
            "JUnit runs this test inside another one that shares its server and waits for parallel"
                + " work: add @Execution(ExecutionMode.SAME_THREAD) to the class");
      }
      turn.lock();
      test = next;
      boolean isIntact = fixture.equals(intact);
      intact = null;
      if (!isIntact) {
        fixture.restore(balsa);
      }
    }

    private void end(String last) {
      if (turn.isHeldByCurrentThread() && last.equals(test)) {
        turn.unlock();
      }
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    // With a builder, JUnit calls this for static fields only: then the class shares the server.
    if (isShared(context) && find(context).isEmpty()) {
      start(context);
    }
  }

  @Override
  public void interceptBeforeAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    Running running = find(context).orElse(null);
    if (running == null) {
      invocation.proceed();
      return;
    }
    try {
      running.begin(context.getUniqueId(), fixture(context));
      invocation.proceed();
      running.intact = Fixture.of(running.balsa);
      store(context).put(FIXTURE, running.intact);
    } finally {
      running.end(context.getUniqueId());
    }
  }

  /** The fixture of the test's class, or else of the nearest enclosing one. */
  private Fixture fixture(ExtensionContext context) {
    return store(context).getOrDefault(FIXTURE, Fixture.class, Fixture.EMPTY);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    Optional<Running> running = find(context);
    if (running.isEmpty()) {
      start(context);
    } else if (isShared(context)) {
      running.get().begin(context.getUniqueId(), fixture(context));
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    find(context).ifPresent(running -> running.end(context.getUniqueId()));
    stop(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stop(context);
  }

  /** Stops a server that was started in this context, not one that an enclosing context shares. */
  private void stop(ExtensionContext context) {
    Owned owned = store(context).remove(owner(context), Owned.class);
    if (owned != null) {
      store(context).remove(SERVER);
      owned.running().balsa.close();
    }
  }

  /** Marks the context in which a server was started. */
  private record Owned(Running running) {}

  private static String owner(ExtensionContext context) {
    return "of " + context.getUniqueId();
  }

  private Running start(ExtensionContext context) {
    Running running = new Running(starter != null ? starter.get() : fromAnnotation(context));
    store(context).put(SERVER, running);
    store(context).put(owner(context), new Owned(running));
    return running;
  }

  private Optional<Running> find(ExtensionContext context) {
    return Optional.ofNullable(store(context).get(SERVER, Running.class));
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    // Two extensions of one class have a server each.
    return context.getStore(
        ExtensionContext.Namespace.create(BalsaExtension.class, starter == null ? "" : this));
  }

  private boolean isShared(ExtensionContext context) {
    return starter != null || settings(context).shared();
  }

  private static BalsaTest settings(ExtensionContext context) {
    for (Class<?> each = context.getRequiredTestClass();
        each != null;
        each = each.getEnclosingClass()) {
      Optional<BalsaTest> found = AnnotationSupport.findAnnotation(each, BalsaTest.class);
      if (found.isPresent()) { // also finds it on an interface or as a meta-annotation
        return found.get();
      }
    }
    throw new IllegalStateException(
        "no server is configured: use @BalsaTest or register the extension with a builder");
  }

  private static EmbeddedBalsa fromAnnotation(ExtensionContext context) {
    BalsaTest settings = settings(context);
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().members(settings.members()).breakable();
    if (settings.ports() || EndpointParameters.isAnyIn(context.getRequiredTestClass())) {
      builder.listen();
    }
    for (String flag : settings.flags()) {
      String[] parts = flag.split("=", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException("expected name=value: " + flag);
      }
      builder.flag(parts[0], parts[1]);
    }
    return builder.start();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == EmbeddedBalsa.class
        || type == BalsaClient.class
        || type == Faults.class
        || EndpointParameters.isOne(parameter.getParameter());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    boolean ofOneTest = context.getTestMethod().isPresent();
    if (!ofOneTest && find(context).isEmpty()) {
      throw new ParameterResolutionException(
          "the server is started per test and is not available yet: inject it into the"
              + " test method, or share one with @BalsaTest(shared = true)");
    }
    EmbeddedBalsa balsa = find(context).orElseGet(() -> start(context)).balsa;
    Parameter asked = parameter.getParameter();
    if (asked.getType() == EmbeddedBalsa.class) {
      return balsa;
    }
    if (asked.getType() == BalsaClient.class) {
      return balsa.client();
    }
    return asked.getType() == Faults.class ? balsa.faults() : List.copyOf(balsa.endpoints());
  }
}
