/**
 * Configuration that is kept in the store and follows its changes: {@code
 * spring.config.import=balsa:config/app/} makes {@code config/app/orders/limit} the property {@code
 * orders.limit}.
 *
 * <p>Each {@code /} in a key becomes a {@code .} in the property name. A key that ends with {@code
 * .yaml}, {@code .yml} or {@code .properties} contains many properties in UTF-8, and {@code
 * spring.config.activate.on-profile} selects its documents. {@code optional:balsa:…} lets the
 * application start without them when the cluster does not answer, and get them later; with {@code
 * spring.config.on-not-found: ignore} instead, it gets them only after a restart.
 *
 * <p>The import has its own client, created before any bean. It takes the settings under {@code
 * balsa} from all configuration except the store, and a {@code balsa.ssl.bundle} must be defined by
 * properties. A refresh of Spring Cloud keeps that client and the member.
 *
 * <p>If a key is deleted, its property returns to the default. The application event {@link
 * dev.balsa.spring.config.ConfigurationChanged} names the changed properties, including those that
 * refer to them by a placeholder. The health detail {@code pendingRestart} names those without a
 * setter.
 *
 * <p>This package applies the changes. {@code imports} reads the store, and {@code failure} handles
 * a failed start.
 */
package dev.balsa.spring.config;
