package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.ScheduledJob;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.NoOpTaskScheduler;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;

/**
 * Makes a job visible like a {@code @Scheduled} method: each run has the observation {@code
 * tasks.scheduled.execution}, and {@code /actuator/scheduledtasks} shows its last and next one.
 */
final class ObservedJob implements Runnable {

  private final BeanMethod target;
  private final BeanMethod.Invoker invoker;
  private final Runnable requestRun;
  private final Object bean;
  private final ObservationRegistry registry;
  private final CronTask task;

  /** Spring's task records outcomes, but passes no argument. Not static: it is this job's run. */
  @SuppressWarnings("ThreadLocalUsage")
  private final ThreadLocal<JobRun> current = new ThreadLocal<>();

  /**
   * @param requestRun asks the job's leader for a run, when the application calls the task itself
   */
  ObservedJob(BeanMethod target, BeanMethod.Invoker invoker, String cron, Runnable requestRun) {
    this.target = target;
    this.invoker = invoker;
    this.requestRun = requestRun;
    bean = target.beans().getBean(target.beanName());
    registry = target.observations();
    task = new CronTask(this, cron);
  }

  RunningRecipe start(ScheduledJob.Builder builder) {
    ScheduledJob job = builder.start(this::runAsTask);
    // Only a registrar can create a ScheduledTask. Its scheduler runs nothing.
    ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();
    registrar.setTaskScheduler(
        new NoOpTaskScheduler() {
          @Override
          public ScheduledFuture<?> schedule(Runnable ignored, Trigger trigger) {
            return new NextRun(job);
          }
        });
    return new RunningRecipe(
        job::shutdown, job::close, job, Optional.of(registrar.scheduleCronTask(task)));
  }

  private void runAsTask(JobRun run) throws Exception {
    current.set(run);
    try {
      task.getRunnable().run();
    } catch (UndeclaredThrowableException e) {
      ReflectionUtils.rethrowException(e.getCause());
    } finally {
      current.remove();
    }
  }

  @Override
  public void run() {
    JobRun run = current.get();
    if (run == null) {
      requestRun.run();
      return;
    }
    var context = new ScheduledTaskObservationContext(bean, target.method());
    try {
      ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
          .observation(
              null, new DefaultScheduledTaskObservationConvention(), () -> context, registry)
          .observeChecked(
              () -> {
                invoker.invoke(run);
                context.setComplete(true);
              });
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new UndeclaredThrowableException(e, e.toString());
    }
  }

  @Override
  public String toString() {
    return target.toString();
  }

  /** Tells Spring when the job is next due, on any instance. */
  private static final class NextRun extends CompletableFuture<Void>
      implements ScheduledFuture<Void> {
    private final ScheduledJob job;

    NextRun(ScheduledJob job) {
      this.job = job;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return job.status()
          .next()
          .map(next -> unit.convert(Duration.between(Instant.now(), next)))
          .orElse(0L);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
    }

    @Override
    public boolean cancel(boolean interrupt) {
      job.shutdown();
      return super.cancel(interrupt);
    }
  }
}
