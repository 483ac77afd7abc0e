package dev.balsa.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Starts a Balsa server for the application under test, inside the JVM. It has the same lifetime as
 * the application context, and nested classes share it. Needs the test dependency {@code
 * dev.balsa:balsa-server}.
 *
 * <pre>{@code
 * @SpringBootTest
 * @WithBalsa
 * class OrdersTest {
 *   @Autowired BalsaClient client;
 * }
 * }</pre>
 *
 * <p>A test can also inject the {@code EmbeddedBalsa} and its {@code Faults}, which are then
 * repaired after each test. A slice such as {@code @WebMvcTest} gets the client and {@code
 * JsonMaps}, too.
 *
 * <p>Without this annotation, a test starts the member of {@code balsa.embedded}, with a start
 * timeout of 30 s unless you set one. Slices never join a cluster; their {@code balsa:} imports are
 * then empty. {@code @BalsaTest} starts servers for the test only, and the application then refuses
 * to connect to the default endpoint, where your own etcd may be running.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface WithBalsa {

  /** The number of members. */
  int members() default 1;

  /**
   * Whether to open ports and set {@code balsa.endpoints} to them, for clients that the application
   * builds itself. The starter's {@code BalsaClient} needs no ports.
   */
  boolean ports() default false;

  /**
   * Whether to delete all keys before each test and its {@code @BeforeEach} methods. That includes
   * the keys that the application has written at its start. The test begins when the caches are
   * empty, the imported configuration is gone from the beans, and an application that was the
   * leader has won again.
   *
   * <p>The holders of locks notice the deletion a moment later. So do the caches of a client that
   * is no bean and connects to the {@link #ports}.
   */
  boolean emptyStore() default false;
}
