package dev.balsa.spring.scheduling;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.config.RejectionSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.config.ScheduledTask;

/**
 * Runs the annotated methods while the application runs. It has the last phase, so they start after
 * everything that they may need, and stop before it. Beans that are jobs, groups or workers stop
 * with them.
 */
final class JobLifecycle
    implements SmartInitializingSingleton, SmartLifecycle, DisposableBean, RejectionSource {

  static final System.Logger LOG = System.getLogger(JobLifecycle.class.getName());

  /** Registers metrics, without a reference to Micrometer, which an application may lack. */
  interface Meters {

    /** Returns what removes the metrics of a job, group or queue again. */
    Runnable register(Object recipe);
  }

  /** What a method declares at present. */
  private record Prepared(Declaration declaration, Supplier<RunningRecipe> start) {}

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final Duration stopTimeout;
  private final Meters meters;

  // Guarded by this.
  private List<AnnotatedMethods.Found> methods = List.of();
  private Map<AnnotatedMethods.Found, Prepared> prepared = Map.of();
  private final Map<Declaration, RunningRecipe> started = new LinkedHashMap<>();
  private final Map<Object, Runnable> meterRemovals = new HashMap<>();

  /** Those that a change of the configuration has replaced, and that may still be at work. */
  private final List<RunningRecipe> replaced = new ArrayList<>();

  /** The values of each method's placeholders when they were last valid. */
  private final Map<AnnotatedMethods.Found, Map<String, String>> accepted = new HashMap<>();

  private volatile List<String> rejected = List.of();

  /** Completes when all that has been stopped so far has ended, or has been given up. */
  private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

  private boolean running;
  private boolean contextCloses;

  /** Null unless a thread keeps the JVM alive. */
  private CompletableFuture<Void> keepAlive;

  JobLifecycle(ConfigurableApplicationContext context, Duration stopTimeout, Meters meters) {
    this.context = context;
    this.stopTimeout = stopTimeout;
    this.meters = meters;
    beans = context.getBeanFactory();
  }

  @Override
  public synchronized void afterSingletonsInstantiated() {
    LazyJobBeans lazy = new LazyJobBeans(context);
    lazy.createCandidates();
    methods = new AnnotatedMethods(beans).find();
    lazy.reportWhenCreated(methods);
    Map<AnnotatedMethods.Found, Prepared> all = new LinkedHashMap<>();
    for (AnnotatedMethods.Found method : methods) {
      accepted.put(method, method.placeholders(context.getEnvironment()));
      prepare(method, all);
    }
    prepared = all;
  }

  /** Replaces what the method declares among the others, or throws. */
  private void prepare(AnnotatedMethods.Found method, Map<AnnotatedMethods.Found, Prepared> all) {
    try {
      Declaration declared =
          Declaration.of(method.target(), method.annotation(), this::resolve).orElse(null);
      if (declared == null
          || (declared instanceof Declaration.Disabled
              && beans.getBeanProvider(BalsaClient.class).getIfUnique() == null)) {
        all.remove(method);
        return;
      }
      all.forEach((other, taken) -> checkName(method, declared, other, taken.declaration()));
      all.put(method, new Prepared(declared, declared.prepare(beans.getBean(BalsaClient.class))));
    } catch (RuntimeException e) {
      throw method.invalid(e, context.getEnvironment());
    }
  }

  private static void checkName(
      AnnotatedMethods.Found method,
      Declaration declared,
      AnnotatedMethods.Found other,
      Declaration taken) {
    if (!(declared instanceof Declaration.Disabled)
        && taken.subject().equals(declared.subject())
        && !other.equals(method)) {
      throw new IllegalArgumentException(
          "the name of the " + taken.subject() + " is taken by " + other.target().method());
    }
  }

  private String resolve(String text) {
    return Objects.toString(new EmbeddedValueResolver(beans).resolveStringValue(text), "").strip();
  }

  /** Applies placeholders whose values have changed in the store. */
  @EventListener(ConfigurationChanged.class)
  synchronized void configurationChanged() {
    Map<AnnotatedMethods.Found, Prepared> all = new LinkedHashMap<>(prepared);
    List<String> invalid = new ArrayList<>();
    for (AnnotatedMethods.Found method : methods) {
      Map<String, String> values = method.placeholders(context.getEnvironment());
      try {
        prepare(method, all);
        accepted.put(method, values);
      } catch (IllegalStateException e) {
        LOG.log(Level.ERROR, e.getMessage() + ". It keeps its last valid settings.");
        List<String> changed =
            values.keySet().stream()
                .filter(text -> !values.get(text).equals(accepted.get(method).get(text)))
                .toList();
        invalid.addAll(changed.isEmpty() ? List.of(method.target().toString()) : changed);
      }
    }
    rejected = List.copyOf(invalid);
    prepared = all;
    if (running) {
      retireOutdated();
      try {
        startMissing(); // first, so that a job that is disabled now counts as switched off
      } finally {
        replaced.forEach(each -> each.shutdown().run());
      }
    }
  }

  @Override
  public List<String> rejected() {
    return rejected;
  }

  synchronized Set<ScheduledTask> scheduledTasks() {
    return started.values().stream()
        .flatMap(each -> each.task().stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  CompletableFuture<Void> stopped() {
    return stopped;
  }

  /** A run may finish; the successor waits for it as another instance would. */
  private void retireOutdated() {
    List<Declaration> wanted = wanted().stream().map(Prepared::declaration).toList();
    for (Declaration each : List.copyOf(started.keySet())) {
      if (!wanted.contains(each)) {
        LOG.log(Level.INFO, "the " + each.subject() + " gets new settings from the store");
        RunningRecipe outdated = started.remove(each);
        Objects.requireNonNullElse(meterRemovals.remove(outdated.measured()), () -> {}).run();
        replaced.add(outdated);
      }
    }
  }

  @Override
  public synchronized void start() {
    running = true;
    startMissing();
  }

  private void startMissing() {
    for (Prepared each : wanted()) {
      measure(started.computeIfAbsent(each.declaration(), any -> each.start().get()));
      if (keepAlive == null && !(each.declaration() instanceof Declaration.Disabled)) {
        keepJvmAlive();
      }
    }
    recipeBeans().forEach(this::measure); // also a queue whose worker has moved to another one
  }

  /** A job is not disabled if another method runs it. */
  private List<Prepared> wanted() {
    Set<Declaration> overruled = new HashSet<>();
    for (Prepared each : prepared.values()) {
      if (each.declaration() instanceof Declaration.Job job) {
        overruled.add(new Declaration.Disabled(job.name()));
      }
    }
    return prepared.values().stream()
        .filter(each -> !overruled.contains(each.declaration()))
        .toList();
  }

  private void measure(RunningRecipe recipe) {
    if (recipe.measured() != null) {
      meterRemovals.computeIfAbsent(recipe.measured(), meters::register);
    }
  }

  /** Leaves out lazy beans that were never needed. */
  private List<RunningRecipe> recipeBeans() {
    List<RunningRecipe> found = new ArrayList<>();
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (bean instanceof ScheduledJob job) {
        found.add(RunningRecipe.of(job));
      } else if (bean instanceof PartitionGroup group) {
        found.add(RunningRecipe.of(group));
      } else if (bean instanceof Worker worker) {
        found.add(RunningRecipe.of(worker));
      } else if (bean instanceof WorkQueue<?> queue) {
        found.add(RunningRecipe.of(queue));
      }
    }
    return found;
  }

  /** As with {@code @Scheduled}, an application that has nothing but jobs must keep running. */
  private void keepJvmAlive() {
    keepAlive = new CompletableFuture<>();
    Thread thread = new Thread(keepAlive::join, "balsa-jobs-keep-alive");
    thread.setDaemon(false);
    thread.start();
  }

  @Override
  public synchronized boolean isRunning() {
    return running;
  }

  /** A context that is merely stopped may start again, which its beans could not. */
  @EventListener
  synchronized void contextCloses(ContextClosedEvent event) {
    contextCloses |= context.equals(event.getApplicationContext());
  }

  @Override
  public void stop() {
    closeAll().join();
  }

  @Override
  public void stop(Runnable callback) {
    var unused = closeAll().whenComplete((closed, failure) -> callback.run());
  }

  /** Older releases of Spring do not stop the beans of an application whose start has failed. */
  @Override
  public void destroy() {
    stop();
  }

  private synchronized CompletableFuture<Void> closeAll() {
    List<RunningRecipe> open = new ArrayList<>(started.values());
    open.addAll(replaced);
    if (running && contextCloses) {
      open.addAll(recipeBeans());
    }
    running = false;
    started.clear();
    replaced.clear();
    meterRemovals.values().forEach(Runnable::run);
    meterRemovals.clear();
    if (keepAlive != null) {
      keepAlive.complete(null);
      keepAlive = null;
    }
    stopped = CompletableFuture.allOf(stopped, RunningRecipe.closeAll(open, stopTimeout));
    return stopped;
  }
}
