package dev.balsa.spring.config;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.beans.factory.support.SimpleInstantiationStrategy;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.BindMethod;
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
 * reaches the bean.
 */
record BeanRebinder(
    ConfigurableApplicationContext context,
    ConfigurationPropertiesBindingPostProcessor binder,
    LenientBinding lenient) {

  private static final System.Logger LOG = System.getLogger(BeanRebinder.class.getName());

  /** Never throws, so that one failing bean does not prevent the update of the others. */
  void rebind(Set<String> changed) {
    Set<ConfigurationPropertyName> names =
        changed.stream()
            .map(name -> ConfigurationPropertyName.adapt(name, '.'))
            .collect(Collectors.toSet());
    ConfigurationPropertiesBean.getAll(context)
        .forEach(
            (name, bean) -> {
              try {
                rebind(name, bean, names);
              } catch (RuntimeException | Error e) {
                LOG.log(System.Logger.Level.ERROR, name + " cannot be rebound to " + changed, e);
              }
            });
  }

  private void rebind(
      String name, ConfigurationPropertiesBean bean, Set<ConfigurationPropertyName> names) {
    ConfigurationPropertyName root = ConfigurationPropertyName.of(bean.getAnnotation().prefix());
    if (names.stream().noneMatch(root::isAncestorOf) || isImmutable(bean)) {
      return;
    }
    Object live = bean.getInstance();
    Object second = secondInstance(name, live);
    Object bound = second == null ? live : second;
    RejectedProperties rejected =
        lenient.during(
            () -> {
              Object unused = binder.postProcessBeforeInitialization(bound, name);
            });
    if (second != null) {
      new ChangedProperties(names, rejected).copy(second, live, root);
    }
    rejected
        .reasons()
        .forEach(
            reason ->
                LOG.log(
                    System.Logger.Level.ERROR,
                    "failed to rebind bean " + name + "; keeping its previous value of " + reason));
  }

  private static boolean isImmutable(ConfigurationPropertiesBean bean) {
    return bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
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
    Method method =
        factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
            ? definition.getResolvedFactoryMethod()
            : null;
    if (method != null) {
      return fromFactoryMethod(factory, name, method);
    }
    Class<?> type = ClassUtils.getUserClass(live);
    return ClassUtils.hasConstructor(type)
        ? BeanUtils.instantiateClass(type)
        : factory.autowire(type, AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false);
  }

  private static Object fromFactoryMethod(
      ConfigurableListableBeanFactory factory, String name, Method method) {
    String owner = factory.getMergedBeanDefinition(name).getFactoryBeanName();
    if (method.getParameterCount() > 0) {
      return null;
    }
    Object configuration = owner == null ? null : factory.getBean(owner);
    ReflectionUtils.makeAccessible(method);
    return SimpleInstantiationStrategy.instantiateWithFactoryMethod(
        method, () -> ReflectionUtils.invokeMethod(method, configuration));
  }
}
