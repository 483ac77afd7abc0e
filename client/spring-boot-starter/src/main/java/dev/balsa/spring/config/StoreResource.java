package dev.balsa.spring.config;

import org.springframework.boot.context.config.ConfigDataResource;

/** An import as Spring Boot passes it to its loader. Of equal ones, it loads only the first. */
final class StoreResource extends ConfigDataResource {

  final StoreImport imported;

  StoreResource(StoreImport imported, boolean optional) {
    super(optional);
    this.imported = imported;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoreResource that && imported.equals(that.imported);
  }

  @Override
  public int hashCode() {
    return imported.hashCode();
  }

  @Override
  public String toString() {
    return imported.getName();
  }
}
