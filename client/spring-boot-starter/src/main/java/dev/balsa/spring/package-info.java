/**
 * Balsa in a Spring Boot application, 3.5 or 4: with this on the class path there is a {@code
 * BalsaClient} bean, made of the properties under {@code balsa}, with health, meters and traces
 * where the application has an actuator.
 *
 * <pre>{@code
 * balsa:
 *   endpoints: http://10.0.0.1:2379, http://10.0.0.2:2379
 *   leader.election: nightly-jobs
 * spring.config.import: "balsa:config/app/"
 * }</pre>
 *
 * <p>{@link dev.balsa.spring.config} is the configuration that follows the store, {@link
 * dev.balsa.spring.test} the server for tests.
 */
package dev.balsa.spring;
