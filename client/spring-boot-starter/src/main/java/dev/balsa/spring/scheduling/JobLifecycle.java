package dev.balsa.spring.scheduling;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.ScheduledJob;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Finds the methods with {@link BalsaScheduled}, and runs their jobs while the application runs.
 */
final class JobLifecycle implements SmartInitializingSingleton, SmartLifecycle, DisposableBean {

  private final ConfigurableListableBeanFactory beans;
  private final Duration stopTimeout;
  private final Map<String, ScheduledMethod> methods = new TreeMap<>();

  /** Null while this is stopped. */
  private List<ScheduledJob> jobs;

  private CompletableFuture<Void> stopping = new CompletableFuture<>();

  JobLifecycle(ConfigurableListableBeanFactory beans, Duration stopTimeout) {
    this.beans = beans;
    this.stopTimeout = stopTimeout;
  }

  /** Looks at types instead of instances, so that the job of a lazy bean runs, too. */
  @Override
  public synchronized void afterSingletonsInstantiated() {
    for (String bean : beans.getBeanNamesForType(Object.class)) {
      if (!ScopedProxyUtils.isScopedTarget(bean)) { // its proxy is a bean, too
        annotatedMethods(bean).forEach((method, settings) -> add(bean, method, settings));
      }
    }
  }

  private Map<Method, BalsaScheduled> annotatedMethods(String bean) {
    MethodIntrospector.MetadataLookup<BalsaScheduled> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, BalsaScheduled.class);
    try {
      String target = ScopedProxyUtils.getTargetBeanName(bean);
      Class<?> type = targetClass(beans.containsBean(target) ? target : bean);
      return type == null || !AnnotationUtils.isCandidateClass(type, BalsaScheduled.class)
          ? Map.of()
          : MethodIntrospector.selectMethods(type, lookup);
    } catch (RuntimeException | LinkageError e) {
      // A library's bean may refer to optional classes; Spring skips it for @EventListener, too.
      System.getLogger(JobLifecycle.class.getName())
          .log(System.Logger.Level.DEBUG, "cannot look for jobs in the bean " + bean, e);
      return Map.of();
    }
  }

  /** Only the instance knows the target of a proxy that the application has made itself. */
  private Class<?> targetClass(String bean) {
    return beans.containsSingleton(bean) && !beans.isFactoryBean(bean)
        ? AopProxyUtils.ultimateTargetClass(beans.getSingleton(bean))
        : AutoProxyUtils.determineTargetClass(beans, bean);
  }

  private void add(String bean, Method method, BalsaScheduled settings) {
    try {
      if (resolve(settings.cron()).equals(Scheduled.CRON_DISABLED)) {
        return;
      }
      if (!beans.isSingleton(bean)) {
        throw new IllegalArgumentException("the bean " + bean + " must be a singleton");
      }
      String name = resolve(settings.name());
      if (methods.containsKey(name)) {
        throw new IllegalArgumentException(
            "the name " + name + " is taken by " + methods.get(name).method());
      }
      BalsaClient client = beans.getBean(BalsaClient.class);
      methods.put(
          name, ScheduledMethod.of(beans.getBean(bean), method, settings, this::resolve, client));
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "invalid @BalsaScheduled on " + method + ": " + e.getMessage(), e);
    }
  }

  private String resolve(String text) {
    return Objects.toString(new EmbeddedValueResolver(beans).resolveStringValue(text), "").strip();
  }

  @Override
  public synchronized void start() {
    if (jobs == null) {
      jobs = new ArrayList<>();
      methods.values().forEach(each -> jobs.add(each.start()));
      if (!jobs.isEmpty()) {
        keepJvmAlive();
      }
    }
  }

  /** As with {@code @Scheduled}, an application that has nothing but jobs must keep running. */
  private void keepJvmAlive() {
    stopping = new CompletableFuture<>();
    Thread thread = new Thread(stopping::join, "balsa-jobs-keep-alive");
    thread.setDaemon(false);
    thread.start();
  }

  @Override
  public synchronized boolean isRunning() {
    return jobs != null;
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

  /** Closes the jobs side by side, so that none begins a run while another one finishes. */
  private synchronized CompletableFuture<Void> closeAll() {
    List<ScheduledJob> open = jobs == null ? List.of() : jobs;
    jobs = null;
    stopping.complete(null);
    return CompletableFuture.allOf(
        open.stream()
            .map(
                job ->
                    CompletableFuture.runAsync(
                        () -> job.close(stopTimeout), JobLifecycle::onNewThread))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static void onNewThread(Runnable task) {
    Thread thread = new Thread(task, "balsa-job-stop");
    thread.setDaemon(true);
    thread.start();
  }
}
