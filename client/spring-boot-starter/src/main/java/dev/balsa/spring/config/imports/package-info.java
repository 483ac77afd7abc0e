/**
 * Reads {@code balsa:} imports while Spring Boot loads the configuration; begin with {@code
 * StoreImport}. The public types are for the starter's own packages.
 *
 * <p>{@link dev.balsa.spring.config} describes what an application can rely on.
 */
package dev.balsa.spring.config.imports;
