package dev.balsa.spring.scheduling;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.ScheduledJob;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.UnaryOperator;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ReflectionUtils;

/** A method with {@link BalsaScheduled} whose declaration has been checked. */
record ScheduledMethod(Object bean, Method method, ScheduledJob.Builder job) {

  /**
   * @param bean perhaps a proxy, so that advice such as a transaction applies to the runs
   * @param resolver replaces placeholders
   */
  static ScheduledMethod of(
      Object bean,
      Method method,
      BalsaScheduled settings,
      UnaryOperator<String> resolver,
      BalsaClient client) {
    check(method, AopUtils.getTargetClass(bean));
    String zone = resolver.apply(settings.zone());
    JobSchedule schedule =
        new CronSchedule(
            resolver.apply(settings.cron()),
            zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone));
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return new ScheduledMethod(
        bean,
        invocable,
        ScheduledJob.builder(client, resolver.apply(settings.name()), schedule)
            .missed(settings.missed())
            .ttl(DurationStyle.detectAndParse(resolver.apply(settings.ttl()), ChronoUnit.SECONDS)));
  }

  private static void check(Method method, Class<?> type) {
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    if (!parameters.isEmpty() && !parameters.equals(List.of(JobRun.class))) {
      throw new IllegalArgumentException("it must take a JobRun or nothing");
    }
    if (method.getReturnType() != void.class
        || AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
      throw new IllegalArgumentException(
          "it must return void and not be @Async, because a run counts as done when it returns");
    }
    if (AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)) {
      throw new IllegalArgumentException("remove @Scheduled, which runs it on every instance");
    }
  }

  ScheduledJob start() {
    return job.start(this::invoke);
  }

  private void invoke(JobRun run) throws Exception {
    try {
      method.invoke(bean, method.getParameterCount() == 0 ? new Object[0] : new Object[] {run});
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getCause());
    }
  }
}
