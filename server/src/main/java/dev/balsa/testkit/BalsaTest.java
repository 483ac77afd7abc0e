package dev.balsa.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test of a class its own embedded Balsa.
 *
 * <pre>{@code
 * @BalsaTest(members = 3)
 * class CheckoutTest {
 *
 *   @Test
 *   void ordersSurviveTheLeader(BalsaClient client, EmbeddedBalsa balsa, Faults faults) {
 *     client.kv().put("order/1", "paid").await();
 *     faults.kill(balsa.leader().orElseThrow());
 *     assertEquals("paid", client.kv().get("order/1").await().orElseThrow().valueText());
 *   }
 * }
 * }</pre>
 *
 * <p>Constructors, test methods and lifecycle methods can have parameters of these types: {@link
 * dev.balsa.embedded.EmbeddedBalsa}, {@link dev.balsa.client.BalsaClient}, {@link
 * dev.balsa.embedded.Faults}, and {@code List<String>} annotated with {@link Endpoints}.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(BalsaExtension.class)
public @interface BalsaTest {

  /** The number of members. */
  int members() default 1;

  /**
   * Whether all tests of the class share one server, which is repaired between tests, and reset to
   * the keys that {@code @BeforeAll} has stored. Keys with a lease do not return once they are
   * gone. A test begins when the caches of the injected client, and of those from {@code
   * clientBuilder()}, show the reset. Use this if the program under test keeps its connection open.
   * Revisions keep increasing from test to test.
   */
  boolean shared() default false;

  /** Whether to open client ports. A parameter with {@link Endpoints} opens them as well. */
  boolean ports() default false;

  /** etcd flags, each as {@code name=value}, without dashes. */
  String[] flags() default {};

  /**
   * Injects the client URLs of the members, such as {@code http://127.0.0.1:32769}, into a {@code
   * List<String>} parameter, for any etcd client.
   */
  @Documented
  @Target(ElementType.PARAMETER)
  @Retention(RetentionPolicy.RUNTIME)
  @interface Endpoints {}
}
