package dev.balsa.spring.config.failure;

import dev.balsa.spring.config.imports.OpenSources;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.core.annotation.MergedAnnotation;

/** Records the stored values that each part of a starting application reads. Thread-safe. */
final class ReadRecorder implements InstantiationAwareBeanPostProcessor {

  /** The readers other than beans and classes. */
  enum Phase {
    /** The choice of profiles and imports. */
    LOADING,
    /** Processors and initializers, some of which read all values to decrypt a few. */
    PREPARATION,
    CONDITIONS,
    /** Processors of bean definitions, which may affect any bean. */
    DEFINITIONS
  }

  private static final String CALLBACK = "balsaReadRecorder";

  final OpenSources open;

  /** By the reader: a phase, or the name of a bean or class. */
  private final Map<Object, Map<String, Object>> reads = new ConcurrentHashMap<>();

  // By the name of the bean.
  private final Set<String> inCreation = ConcurrentHashMap.newKeySet();
  private final Map<String, Class<?>> types = new ConcurrentHashMap<>();
  private final Map<String, Set<String>> dependencies = new ConcurrentHashMap<>();

  private volatile DefaultListableBeanFactory beans;

  ReadRecorder(OpenSources open) {
    this.open = open;
    open.observeReads(this::record);
  }

  /** Call it when the context has been prepared. */
  void attach(DefaultListableBeanFactory factory) {
    reads.remove(Phase.PREPARATION);
    beans = factory;
    factory.addBeanPostProcessor(this);
  }

  void stop() {
    open.observeReads((name, value) -> {});
    if (beans != null) {
      beans.getBeanPostProcessors().remove(this);
      beans.destroySingleton(CALLBACK);
    }
  }

  private void record(String property, Object value) {
    inCreation.removeIf(bean -> !beans.isActuallyInCreation(bean));
    for (Object reader : inCreation.isEmpty() ? otherReaders() : inCreation) {
      reads.computeIfAbsent(reader, any -> new ConcurrentHashMap<>()).put(property, value);
    }
  }

  private Collection<?> otherReaders() {
    if (beans == null) {
      return Set.of(open.isLoaded() ? Phase.PREPARATION : Phase.LOADING);
    }
    List<String> classes = classesIn(new Throwable()).toList();
    if (classes.contains("org.springframework.context.annotation.ConditionEvaluator")) {
      return Set.of(Phase.CONDITIONS);
    }
    return beans.isConfigurationFrozen() ? classes : Set.of(Phase.DEFINITIONS);
  }

  static Stream<String> classesIn(Throwable trace) {
    return Stream.of(trace.getStackTrace())
        .map(StackTraceElement::getClassName)
        .takeWhile(name -> !name.equals(SpringApplication.class.getName()));
  }

  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String bean) {
    inCreation.add(bean);
    types.put(bean, type);
    dependencies.putIfAbsent(bean, ConcurrentHashMap.newKeySet());
    // Spring forgets the dependencies of a failed bean, but first destroys what depends on it.
    beans.registerDisposableBean(CALLBACK, this::copyDependencies);
    beans.registerDependentBean(bean, CALLBACK);
    return null;
  }

  private void copyDependencies() {
    dependencies.forEach((bean, all) -> all.addAll(List.of(beans.getDependenciesForBean(bean))));
  }

  @Override
  public boolean postProcessAfterInstantiation(Object instance, String bean) {
    types.put(bean, instance.getClass());
    return true;
  }

  Stream<String> beansThat(Predicate<BeanDeclaration> match) {
    return types.keySet().stream().filter(bean -> match.test(declaration(bean)));
  }

  private BeanDeclaration declaration(String bean) {
    return BeanDeclaration.of(beans, bean, types.get(bean));
  }

  /** Returns the values that selected these readers or their beans, and suspect ones they read. */
  Map<String, Object> inputsOf(Set<Object> failed, Predicate<String> suspect) {
    Map<String, Object> inputs = new TreeMap<>();
    Map<String, Object> selectors = new TreeMap<>();
    Set<Object> seen = new HashSet<>(failed);
    for (Deque<Object> next = new ArrayDeque<>(seen); !next.isEmpty(); ) {
      Object reader = next.pop();
      inputs.putAll(readBy(reader));
      if (reader instanceof String name && types.containsKey(name)) {
        BeanDeclaration bean = declaration(name);
        bean.classNames().map(this::readBy).forEach(inputs::putAll);
        bean.conditions().map(this::inputsOfCondition).forEach(selectors::putAll);
        dependencies.getOrDefault(name, Set.of()).stream().filter(seen::add).forEach(next::add);
        bean.lookups().flatMap(this::beansOfType).filter(seen::add).forEach(next::add);
      }
    }
    inputs.keySet().removeIf(suspect.negate());
    inputs.putAll(selectors);
    return inputs;
  }

  private Stream<String> beansOfType(Class<?> type) {
    return types.keySet().stream().filter(bean -> type.isAssignableFrom(types.get(bean)));
  }

  /** Spring's conditions name their properties; an application's own may have read any. */
  private Map<String, Object> inputsOfCondition(MergedAnnotation<?> condition) {
    if (condition.getMetaTypes().contains(Profile.class)) {
      return readBy(Phase.LOADING);
    }
    Map<String, Object> inputs = new TreeMap<>(readBy(Phase.CONDITIONS));
    var annotation = Objects.requireNonNullElse(condition.getMetaSource(), condition);
    if (Stream.of(condition.getStringArray("value")).noneMatch(BeanDeclaration::isOfApplication)) {
      String text = letters(annotation.synthesize());
      inputs.keySet().removeIf(it -> !Stream.of(letters(it).split("\\.")).allMatch(text::contains));
    }
    return inputs;
  }

  private static String letters(Object text) {
    return text.toString().toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
  }

  private Map<String, Object> readBy(Object reader) {
    return reads.getOrDefault(reader, Map.of());
  }
}
