package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.Partition;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** An annotated method of a bean. */
record BeanMethod(BeanFactory beans, String beanName, Method method) {

  /** Calls the method. */
  interface Invoker {
    void invoke(Object argument) throws Exception;
  }

  /**
   * Checks the declaration. Calls go through the bean's proxy, so that advice such as a transaction
   * applies.
   *
   * @param parameter {@link JobRun}, which is optional, {@link Partition}, or that of a worker
   */
  Invoker invoker(Class<?> parameter) {
    if (!beans.isSingleton(beanName)) {
      throw new IllegalArgumentException("the bean " + beanName + " must be a singleton");
    }
    Object bean = beans.getBean(beanName);
    check(parameter, AopUtils.getTargetClass(bean));
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return argument -> {
      try {
        invocable.invoke(
            bean, method.getParameterCount() == 0 ? new Object[0] : new Object[] {argument});
      } catch (InvocationTargetException e) {
        ReflectionUtils.rethrowException(e.getCause());
      }
    };
  }

  private void check(Class<?> parameter, Class<?> type) {
    boolean optional = parameter == JobRun.class;
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    if (!(optional && parameters.isEmpty()) && !parameters.equals(List.of(parameter))) {
      throw new IllegalArgumentException(
          "it must take a " + parameter.getSimpleName() + (optional ? " or nothing" : ""));
    }
    if (method.getReturnType() != void.class
        || AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
      throw new IllegalArgumentException(
          "it must return void and not be @Async, because its work counts as done when it returns");
    }
    if (AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)) {
      throw new IllegalArgumentException("remove @Scheduled, which runs it on every instance");
    }
  }

  ObservationRegistry observations() {
    return beans
        .getBeanProvider(ObservationRegistry.class)
        .getIfUnique(() -> ObservationRegistry.NOOP);
  }

  /** Returns the name that Spring gives to a {@code @Scheduled} method. */
  @Override
  public String toString() {
    return ClassUtils.getQualifiedMethodName(method);
  }
}
