package dev.balsa.spring.config.imports;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.PropertySource;

/** An import as Spring Boot passes it to its loader. Of equal ones, it loads only the first. */
final class ImportResource extends ConfigDataResource {
  private final String name;
  private final Supplier<List<PropertySource<?>>> sources;

  ImportResource(String name, boolean optional, Supplier<List<PropertySource<?>>> sources) {
    super(optional);
    this.name = name;
    this.sources = sources;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ImportResource that && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }

  static final class Loader implements ConfigDataLoader<ImportResource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportResource resource) {
      return new ConfigData(resource.sources.get());
    }
  }
}
