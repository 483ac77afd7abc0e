/**
 * Runs a member of the cluster inside the application, if {@code balsa.embedded.join} or {@code
 * balsa.embedded.directory} is set.
 */
package dev.balsa.spring.embedded;
