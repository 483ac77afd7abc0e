/**
 * Reads {@code balsa:} imports while Spring Boot loads the configuration; begin with {@code
 * StoreImport}. The public types are for the starter's own packages.
 */
package dev.balsa.spring.config.imports;
