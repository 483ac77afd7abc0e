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
 * <p>With an empty store, an import changes neither your properties and profiles nor the order of
 * their sources. If a version of Spring Boot lacks something that the import needs, the start fails
 * and says what is missing.
 *
 * <p>The starter's messages never quote a stored value, and neither does the report of a failed
 * start. In the exceptions of your code and of libraries, that report masks stored values, and the
 * parts of them that parsers quote, if they have at least six characters.
 *
 * <p>With {@code optional:}, an instance has missed a stored value for good if a record, a {@code
 * val}, a {@code Value} annotation, a condition or a call of {@code getProperty} read the property
 * during a start without the store.
 *
 * <h2>Which store the import reads</h2>
 *
 * <p>The import takes the {@code balsa.*} settings in Spring's order of precedence. For example,
 * the endpoints in {@code application-prod.yml} also apply to an import in {@code application.yml}.
 * Beans, such as a customizer, do not affect the import.
 *
 * <table>
 *   <caption>Sources of the settings</caption>
 *   <tr><th>if the endpoints, credentials or namespace come from <th>the import
 *   <tr><td>local files, the environment or the command line <td>uses them
 *   <tr><td>a remote import, such as {@code vault://} or {@code configserver:} <td>uses them, but
 *       tries your local endpoints first. If those are silent, the start takes one timeout longer
 *   <tr><td>a later source, such as {@code @DynamicPropertySource}, {@code TestPropertyValues} or
 *       {@code @PropertySource} <td>moves to the new endpoints before any bean is created. If a
 *       required import gets no answer there, or if only other settings change, it keeps the values
 *       that it has read, and logs a warning
 *   <tr><td>the store, or a profile that the store activates <td>ignores them, and logs a warning.
 *       Your beans still get them
 * </table>
 *
 * <h2>Remote imports</h2>
 *
 * <p>A remote import can use stored values, such as the address of Vault. Spring fetches it as
 * often as without Balsa, and again in two cases:
 *
 * <ul>
 *   <li>The store and the remote import need each other's values. For example, Vault has the
 *       store's password, and the store sets the active profile.
 *   <li>Only the remote import names the store of an embedded member.
 * </ul>
 *
 * <h2>An embedded member</h2>
 *
 * <ul>
 *   <li>The member starts for the import, with the settings of local files and remote imports
 *       together. So Vault can supply its {@code join} list.
 *   <li>If a remote import fails, the member looks in its cluster for the values that this import
 *       lacks, such as a token. Meanwhile it founds no cluster, opens no client port, and waits for
 *       its peers for at most one minute ({@code balsa.embedded.start-timeout}). If it finds no
 *       such values, the start fails with the remote import's error.
 *   <li>If a stored value or a later source changes the member's cluster, directory, ports, keys or
 *       flags, the start fails and names the setting.
 * </ul>
 *
 * <h2>When the member waits for a correction</h2>
 *
 * <p>After a failed start, an embedded member keeps running if a stored value may be the cause. The
 * log names the suspect values. The first row that applies decides:
 *
 * <table>
 *   <caption>Failures of a start</caption>
 *   <tr><th>the failure <th>the process
 *   <tr><td>comes from a runner, or Spring Boot's devtools run the application <td>exits at once
 *   <tr><td>reports a missing property, or a stored file is malformed <td>waits
 *   <tr><td>begins in a driver or a client, such as a {@code ConnectException} while your database
 *       is down <td>exits at once
 *   <tr><td>quotes a stored value, also in your own exception, or names a stored property that the
 *       failed bean or its dependencies have read <td>waits
 *   <tr><td>is an {@code IllegalArgumentException}, an error of a parser such as Jackson, or an
 *       error in Spring's wiring, and the failed bean or its dependencies have read a stored value
 *       <td>waits
 *   <tr><td>is in a bean that a stored value has selected, through {@code @Profile} or a condition
 *       <td>waits
 *   <tr><td>is any other <td>exits at once
 * </table>
 *
 * <p>An exception counts as your own if its package begins with the same two names as that of your
 * application, such as {@code com.example}.
 *
 * <p>If a remote import has failed, the member waits only if the error quotes a stored value or
 * reports a missing property. <b>Its ports then have only your local settings,</b> without any
 * protection that the remote import would have configured.
 *
 * <p>A bad stored value can still end the process at once. A wrong address looks like a service
 * that is down. The starter also cannot follow a value through a static field or an argument of
 * {@code getBean}, into the web server, or from a stored profile to that profile's files.
 *
 * <h2>The code</h2>
 *
 * <p>This package applies the changes. {@code imports} reads the store, and {@code failure} handles
 * a failed start.
 */
package dev.balsa.spring.config;
