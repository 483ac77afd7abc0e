package dev.balsa.spring.config.imports;

import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * The property sources that an import takes its settings from. They never include what the import
 * itself has brought in: the store would then decide which store is read.
 *
 * @param sources in their order of precedence
 */
record SettingsSources(List<PropertySource<?>> sources) {

  /** Spring Boot's names for the sources of local files begin like this. */
  private static final List<String> FILES =
      List.of("Config resource 'file [", "Config resource 'class path resource [", "Config tree '");

  /** Returns what Spring Boot has loaded so far, which it shows only to a handler of its binder. */
  static List<PropertySource<?>> loadedBy(Binder binder) {
    List<PropertySource<?>> loaded = new ArrayList<>();
    BindHandler collector =
        new BindHandler() {
          @Override
          public <T> Bindable<T> onStart(
              ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            for (ConfigurationPropertySource each : context.getSources()) {
              if (each.getUnderlyingSource() instanceof PropertySource<?> source
                  && !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                loaded.add(source);
              }
            }
            return null; // binds nothing
          }
        };
    binder.bind("balsa", Bindable.of(String.class), collector);
    BootApi.expect(!loaded.isEmpty(), "its binder shows no property sources");
    return loaded;
  }

  static List<PropertySource<?>> withoutStore(ConfigurableEnvironment environment) {
    return EnvironmentCopy.sourcesOf(environment).stream()
        .filter(source -> !isStore(source))
        .toList();
  }

  private static boolean isStore(PropertySource<?> source) {
    return source.getName().startsWith(StorePropertySource.SCHEME);
  }

  /** Adds the sources that are missing from the loaded ones, each above its successor here. */
  SettingsSources addedTo(List<PropertySource<?>> loaded) {
    List<PropertySource<?>> all = new ArrayList<>(loaded);
    int successor = all.size();
    for (int i = sources.size() - 1; i >= 0; i--) {
      int present = all.indexOf(sources.get(i)); // sources with the same name are equal
      if (present < 0) {
        all.add(successor, sources.get(i));
      } else {
        successor = present;
      }
    }
    return new SettingsSources(List.copyOf(all));
  }

  /**
   * Returns the sources when more have been loaded.
   *
   * @param finished whether Spring Boot has read all files that it is going to read
   * @param storeSelectsFiles whether stored values name profiles or imports
   */
  SettingsSources next(
      List<PropertySource<?>> loaded, boolean finished, boolean storeSelectsFiles) {
    List<PropertySource<?>> independent =
        loaded.stream()
            .filter(
                source ->
                    sources.contains(source)
                        || !(isStore(source) || (storeSelectsFiles && isFile(source))))
            .toList();
    return finished && !storeSelectsFiles ? new SettingsSources(independent) : addedTo(independent);
  }

  private static boolean isFile(PropertySource<?> source) {
    return FILES.stream().anyMatch(source.getName()::startsWith);
  }

  Binder binder() {
    return Binder.get(new EnvironmentCopy(sources));
  }
}
