package dev.balsa.spring.scheduling;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Optional;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** A method with {@link BalsaWorker}: finds its queue, and calls it for each task. */
final class WorkerMethod {

  private final BeanMethod target;
  private final String queueName;
  private final BeanMethod.Invoker invoker;
  private final ObservationRegistry observations;
  private final boolean takesRun;
  private final ResolvableType valueType;

  /** Checks the method. */
  WorkerMethod(BeanMethod target, String queueName) {
    this.target = target;
    this.queueName = queueName;
    Method method = target.method();
    if (method.getParameterCount() != 1) {
      throw new IllegalArgumentException("it must take the task's value or a TaskRun");
    }
    invoker = target.invoker(method.getParameterTypes()[0]);
    observations = target.observations();
    // The method may be inherited from a generic class.
    Class<?> owner = AopUtils.getTargetClass(target.beans().getBean(target.beanName()));
    ResolvableType parameter = ResolvableType.forMethodParameter(method, 0, owner);
    takesRun = parameter.toClass() == TaskRun.class;
    valueType = takesRun ? parameter.getGeneric() : parameter;
  }

  /** Prefers the application's bean, because only that knows the format of the tasks. */
  WorkQueue<?> queue(BalsaClient client) {
    Optional<WorkQueue<?>> bean =
        target.beans().getBeanProvider(WorkQueue.class).stream()
            .<WorkQueue<?>>map(each -> each)
            .filter(each -> each.name().equals(queueName))
            .reduce(
                (_, _) -> {
                  throw new IllegalArgumentException(
                      "several WorkQueue beans have the name " + queueName + "; keep one");
                });
    return bean.isPresent() ? bean.get() : WorkQueue.of(client, queueName, valueClass());
  }

  private Class<?> valueClass() {
    if (valueType.toClass() == Object.class || valueType.hasGenerics()) {
      throw new IllegalArgumentException(
          "its parameter must name a class without type parameters, as in TaskRun<Order>; for"
              + " another type, declare a WorkQueue bean with a codec");
    }
    return ClassUtils.resolvePrimitiveIfNecessary(valueType.toClass());
  }

  void handle(TaskRun<?> task) throws Exception {
    Observation.createNotStarted("balsa.queue.task", observations)
        .contextualName("task " + queueName)
        .lowCardinalityKeyValue("name", queueName)
        .highCardinalityKeyValue("uid", task.uid())
        .observeChecked(() -> invoker.invoke(takesRun ? task : task.value()));
  }
}
