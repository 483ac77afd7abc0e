package dev.balsa.spring.config;

import dev.balsa.spring.config.failure.BeanDeclaration;
import dev.balsa.spring.config.imports.Redaction;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Finds the {@code @Value} injections and {@code @Scheduled} cron expressions that would fail with
 * the current properties. They keep their initial values, so nothing else would show an invalid one
 * before the next start.
 */
record ValueCheck(ConfigurableListableBeanFactory factory) {

  /** Returns the reason for each failure, by the text of the annotation. */
  Map<String, String> failures() {
    Map<String, String> failures = new TreeMap<>();
    for (DependencyDescriptor point : injections().toList()) {
      if (!textOf(point).contains("#{")) { // expressions may have side effects
        check(textOf(point), () -> factory.resolveDependency(point, null), failures);
      }
    }
    if (!factory
        .getBeansOfType(ScheduledAnnotationBeanPostProcessor.class, false, false)
        .isEmpty()) {
      cronPlaceholders().forEach(text -> check(text, () -> checkCron(text), failures));
    }
    return failures;
  }

  private static void check(String text, Runnable resolution, Map<String, String> failures) {
    try {
      resolution.run();
    } catch (BeansException | IllegalArgumentException e) {
      failures.put(text, Redaction.reason(e));
    }
  }

  private Stream<Method> methods() {
    return singletons()
        .map(factory::getSingleton)
        .map(AopProxyUtils::ultimateTargetClass)
        .flatMap(type -> Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type)));
  }

  private Stream<String> cronPlaceholders() {
    return methods()
        .flatMap(method -> Arrays.stream(method.getAnnotationsByType(Scheduled.class)))
        .map(Scheduled::cron)
        .filter(text -> text.contains("${") && !text.contains("#{"));
  }

  private void checkCron(String text) {
    String cron = factory.resolveEmbeddedValue(text);
    if (StringUtils.hasLength(cron) && !cron.equals(Scheduled.CRON_DISABLED)) {
      CronExpression unused = CronExpression.parse(cron);
    }
  }

  /** Returns the texts of the annotations. */
  Stream<String> texts() {
    Stream<String> onSetters =
        methods()
            .filter(
                method ->
                    method.isAnnotationPresent(Autowired.class)
                        || method.isAnnotationPresent(Value.class))
            .flatMap(method -> Stream.concat(Stream.of(method), Stream.of(method.getParameters())))
            .flatMap(element -> Stream.ofNullable(element.getAnnotation(Value.class)))
            .map(Value::value);
    return Stream.of(injections().map(ValueCheck::textOf), onSetters, cronPlaceholders())
        .flatMap(texts -> texts)
        .distinct();
  }

  private Stream<DependencyDescriptor> injections() {
    return singletons()
        .map(bean -> BeanDeclaration.of(factory, bean, factory.getSingleton(bean).getClass()))
        .flatMap(bean -> bean.inputs().stream())
        .filter(point -> point.getAnnotation(Value.class) != null);
  }

  private static String textOf(DependencyDescriptor point) {
    return point.getAnnotation(Value.class).value();
  }

  private Stream<String> singletons() {
    return Arrays.stream(factory.getBeanDefinitionNames()).filter(factory::containsSingleton);
  }
}
