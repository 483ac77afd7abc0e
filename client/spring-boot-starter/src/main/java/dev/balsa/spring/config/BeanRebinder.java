package dev.balsa.spring.config;

import dev.balsa.api.RedactedException;
import dev.balsa.spring.config.failure.BeanDeclaration;
import dev.balsa.spring.config.imports.LateSettingsListener;
import dev.balsa.spring.config.imports.Redaction;
import dev.balsa.spring.embedded.UnknownProperties;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.SimpleInstantiationStrategy;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindException;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Updates the application's {@code @ConfigurationProperties} beans with changed values.
 *
 * <p>A second instance of the bean is bound and validated first, and only valid changes are copied
 * from it. So a property returns to its default when its key is removed, and an invalid value never
 * reaches the bean. Thread-safe.
 */
final class BeanRebinder {

  private static final System.Logger LOG = System.getLogger(BeanRebinder.class.getName());

  private final ConfigurableApplicationContext context;
  private final ConfigurationPropertiesBindingPostProcessor binder;
  private final LenientBinding lenient;

  // By the name of the bean.
  private final Map<String, List<String>> rejections = new ConcurrentHashMap<>();
  private final Map<String, List<String>> pending = new ConcurrentHashMap<>();

  /** The changes so far to each bean that is bound through its constructor. Guarded by this. */
  private final Map<String, Set<ConfigurationPropertyName>> changes = new HashMap<>();

  /** Why values that only a start reads would fail it, by their placeholder or name. */
  private volatile Map<String, String> failingValues = Map.of();

  BeanRebinder(
      ConfigurableApplicationContext context,
      ConfigurationPropertiesBindingPostProcessor binder,
      LenientBinding lenient) {
    this.context = context;
    this.binder = binder;
    this.lenient = lenient;
  }

  /** The properties whose current values cannot be bound. */
  Stream<String> rejected() {
    return Stream.concat(
        rejections.values().stream().flatMap(List::stream), failingValues.keySet().stream());
  }

  /** The changed properties that have no setter. */
  Stream<String> pendingRestart() {
    return pending.values().stream().flatMap(List::stream);
  }

  /** Never throws, so that one failing bean does not prevent the update of the others. */
  synchronized void rebind(Set<String> changed) {
    Set<ConfigurationPropertyName> names =
        changed.stream()
            .map(name -> ConfigurationPropertyName.adapt(name, '.'))
            .collect(Collectors.toSet());
    for (ConfigurationPropertiesBean bean : ConfigurationPropertiesBean.getAll(context).values()) {
      try {
        rebind(bean, names);
      } catch (RuntimeException | Error e) {
        LOG.log(
            System.Logger.Level.ERROR,
            bean.getName() + " cannot be rebound to " + changed,
            new RedactedException(e));
      }
    }
    checkValues();
  }

  private void checkValues() {
    Map<String, String> before = failingValues;
    Map<String, String> now = new ValueCheck(context.getBeanFactory()).failures();
    now.putAll(UnknownProperties.in(Binder.get(context.getEnvironment())));
    try {
      LateSettingsListener.changedByStore(context.getEnvironment())
          .forEach(name -> now.put(name, "the member needs it before it can read the store"));
    } catch (BindException e) {
      now.put(e.getName().toString(), Redaction.reason(e));
    }
    failingValues = now;
    failingValues.forEach(
        (value, reason) -> {
          if (!reason.equals(before.get(value))) {
            LOG.log(
                System.Logger.Level.ERROR, "the next start will fail on " + value + ": " + reason);
          }
        });
  }

  private void rebind(ConfigurationPropertiesBean bean, Set<ConfigurationPropertyName> names) {
    ConfigurationPropertyName root = ConfigurationPropertyName.of(bean.getAnnotation().prefix());
    if (names.stream().noneMatch(root::isAncestorOf)) {
      return;
    }
    String name = bean.getName();
    RejectedProperties rejected = new RejectedProperties();
    if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
      Set<ConfigurationPropertyName> all = changes.computeIfAbsent(name, any -> new HashSet<>());
      names.stream().filter(root::isAncestorOf).forEach(all::add);
      rebindByConstructor(name, bean.getInstance(), new ChangedProperties(root, all, rejected));
    } else {
      rebindBySetters(name, bean.getInstance(), new ChangedProperties(root, names, rejected));
    }
    rejections.put(name, rejected.names(root));
    for (String reason : rejected.reasons()) {
      LOG.log(
          System.Logger.Level.ERROR,
          "failed to rebind bean " + name + "; keeping its previous value of " + reason);
    }
  }

  private void rebindBySetters(String name, Object live, ChangedProperties change) {
    Object second = secondInstance(name, live);
    Object bound = second == null ? live : second;
    Object unused =
        lenient.during(
            change.rejected(), () -> binder.postProcessBeforeInitialization(bound, name));
    if (second != null) {
      change.copy(second, live);
    }
  }

  /**
   * A record is only checked. A Kotlin data class may also have setters, which get the changes when
   * all values are valid: the constructor takes all of them or none.
   */
  private void rebindByConstructor(String name, Object live, ChangedProperties change) {
    RejectedProperties rejected = change.rejected();
    Object second;
    try {
      Class<?> type = ClassUtils.getUserClass(live);
      second =
          lenient.during(
              rejected, () -> ConstructorBound.from(context.getBeanFactory(), name, type));
    } catch (ConfigurationPropertiesBindException e) { // the constructor rejects the defaults, too
      if (rejected.reasons().isEmpty()) {
        rejected.add(change.root(), null, Redaction.reason(e));
      }
      return;
    }
    if (rejected.reasons().isEmpty()) {
      List<ConfigurationPropertyName> constant = change.copyWritable(second, live);
      List<String> later =
          second.equals(live) ? List.of() : constant.stream().map(Object::toString).toList();
      pending.put(name, later);
      if (!later.isEmpty()) {
        LOG.log(
            System.Logger.Level.WARNING,
            "bean "
                + name
                + " has no setter for "
                + later
                + "; it takes the change at the next start");
      }
    }
  }

  /**
   * Creates another instance with default values; null for a bean that is more than a container of
   * properties.
   */
  private Object secondInstance(String name, Object live) {
    if (live instanceof AutoCloseable
        || live instanceof DisposableBean
        || live instanceof Lifecycle
        || live instanceof Executor) {
      return null;
    }
    ConfigurableListableBeanFactory factory = context.getBeanFactory();
    Method method = BeanDeclaration.of(factory, name, live.getClass()).factoryMethod();
    if (method != null) {
      return method.getParameterCount() > 0 ? null : fromFactoryMethod(factory, name, method);
    }
    Class<?> type = ClassUtils.getUserClass(live);
    return ClassUtils.hasConstructor(type)
        ? BeanUtils.instantiateClass(type)
        : factory.autowire(type, AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false);
  }

  private static Object fromFactoryMethod(
      ConfigurableListableBeanFactory factory, String name, Method method) {
    String owner = factory.getMergedBeanDefinition(name).getFactoryBeanName();
    Object configuration = owner == null ? null : factory.getBean(owner);
    ReflectionUtils.makeAccessible(method);
    return SimpleInstantiationStrategy.instantiateWithFactoryMethod(
        method, () -> ReflectionUtils.invokeMethod(method, configuration));
  }
}
