package dev.balsa.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/** Loads the configuration under a prefix as a property source that follows later changes. */
final class StoreLoader implements ConfigDataLoader<StoreResource> {

  @Override
  public ConfigData load(ConfigDataLoaderContext context, StoreResource resource) {
    resource.imported.load();
    return new ConfigData(List.of(resource.imported));
  }
}
