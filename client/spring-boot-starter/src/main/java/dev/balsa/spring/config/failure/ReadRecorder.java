package dev.balsa.spring.config.failure;

import dev.balsa.spring.config.imports.OpenSources;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Records the stored values that each bean reads while it is created. Thread-safe. */
final class ReadRecorder implements InstantiationAwareBeanPostProcessor {

  /** Stands for code that may affect any bean, such as conditions and the choice of profiles. */
  private static final String NO_BEAN = "";

  /** Stands for processors and initializers, some of which read all values to decrypt a few. */
  private static final String PREPARATION = " ";

  private static final String CALLBACK = "balsaReadRecorder";

  final OpenSources open;

  // By the name of the bean.
  private final Set<String> inCreation = ConcurrentHashMap.newKeySet();
  private final Map<String, Map<String, Object>> reads = new ConcurrentHashMap<>();
  private final Map<String, Class<?>> types = new ConcurrentHashMap<>();
  private final Map<String, Set<String>> dependencies = new ConcurrentHashMap<>();

  private volatile DefaultListableBeanFactory beans;
  private volatile boolean stopped;

  ReadRecorder(OpenSources open) {
    this.open = open;
    open.observeReads(this::record);
  }

  /** Call it when the context has been prepared. */
  void attach(DefaultListableBeanFactory factory) {
    reads.remove(PREPARATION);
    beans = factory;
    factory.addBeanPostProcessor(this);
  }

  void stop() {
    stopped = true;
    open.observeReads((name, value) -> {});
    if (beans != null) {
      beans.destroySingleton(CALLBACK);
    }
  }

  private void record(String property, Object value) {
    inCreation.removeIf(bean -> !beans.isActuallyInCreation(bean));
    String other = beans == null && open.isLoaded() ? PREPARATION : NO_BEAN;
    for (String bean : inCreation.isEmpty() ? Set.of(other) : inCreation) {
      reads.computeIfAbsent(bean, any -> new ConcurrentHashMap<>()).put(property, value);
    }
  }

  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String bean) {
    if (!stopped) {
      inCreation.add(bean);
      dependencies.putIfAbsent(bean, ConcurrentHashMap.newKeySet());
      // Spring forgets the dependencies of a failed bean, but first destroys what depends on it.
      beans.registerDisposableBean(CALLBACK, this::copyDependencies);
      beans.registerDependentBean(bean, CALLBACK);
    }
    return null;
  }

  private void copyDependencies() {
    dependencies.forEach((bean, all) -> all.addAll(List.of(beans.getDependenciesForBean(bean))));
  }

  @Override
  public boolean postProcessAfterInstantiation(Object instance, String bean) {
    if (!stopped) {
      types.put(bean, instance.getClass());
    }
    return true;
  }

  /**
   * Returns the beans that have code of these classes. A lambda has that of its enclosing class.
   */
  List<String> beansOf(Set<String> classes) {
    return types.keySet().stream().filter(bean -> hasCode(types.get(bean), classes)).toList();
  }

  private static boolean hasCode(Class<?> type, Set<String> classes) {
    return type != Object.class
        && (classes.contains(type.getName().replaceFirst("\\$\\$.*", ""))
            || hasCode(type.getSuperclass(), classes));
  }

  /** Returns what these beans and their dependencies, such as configuration classes, have read. */
  Map<String, Object> inputsOf(List<String> failed) {
    Map<String, Object> inputs = new TreeMap<>();
    Set<String> seen = new HashSet<>(failed);
    Collections.addAll(seen, NO_BEAN, PREPARATION);
    for (Deque<String> next = new ArrayDeque<>(seen); !next.isEmpty(); ) {
      String bean = next.pop();
      inputs.putAll(reads.getOrDefault(bean, Map.of()));
      dependencies.getOrDefault(bean, Set.of()).stream().filter(seen::add).forEach(next::add);
    }
    return inputs;
  }
}
