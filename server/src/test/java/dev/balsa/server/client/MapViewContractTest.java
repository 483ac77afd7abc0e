package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.testkit.BalsaTest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;
import junit.framework.TestCase;
import junit.framework.TestSuite;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** {@link SharedMap#asMap} keeps the contract of {@link ConcurrentMap}. */
@BalsaTest
class MapViewContractTest {

  @TestFactory
  Stream<DynamicTest> theViewPassesGuavasSuite(BalsaClient client) {
    TestStringMapGenerator maps =
        new TestStringMapGenerator() {
          private int count;

          @Override
          protected Map<String, String> create(Map.Entry<String, String>[] entries) {
            Map<String, String> records = new LinkedHashMap<>();
            List.of(entries).forEach(each -> records.put(each.getKey(), each.getValue()));
            Map<String, String> view = client.kv().map(count++ + "/", ValueCodec.text()).asMap();
            view.putAll(records);
            return view;
          }
        };
    return cases(
        ConcurrentMapTestSuiteBuilder.using(maps)
            .named("asMap")
            .withFeatures(
                MapFeature.GENERAL_PURPOSE,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                Boolean.getBoolean("test.all.variants")
                    ? CollectionSize.ANY
                    : CollectionSize.SEVERAL)
            .createTestSuite());
  }

  /** The suite is written for JUnit 3, and needs no engine of its own this way. */
  @SuppressWarnings("JdkObsolete") // Guava generates JUnit 3 tests
  private static Stream<DynamicTest> cases(junit.framework.Test test) {
    return test instanceof TestSuite suite
        ? Collections.list(suite.tests()).stream().flatMap(MapViewContractTest::cases)
        : Stream.of(DynamicTest.dynamicTest(test.toString(), ((TestCase) test)::runBare));
  }

  @Test
  void aCallThatLeavesAValueAloneKeepsItsBytes(BalsaClient client) {
    client.kv().put("stock/bolt", "007").await();
    ConcurrentMap<String, Integer> view = Stock.of(client).asMap();

    assertEquals(7, view.putIfAbsent("bolt", 1));
    assertEquals(false, view.replace("bolt", 8, 1));
    assertEquals("007", client.kv().get("stock/bolt").await().orElseThrow().valueText());
    assertEquals(true, view.remove("bolt", 7));
  }

  @Test
  void removeIfSparesARecordThatChangesAfterTheFilterHasSeenIt(BalsaClient client) {
    ConcurrentMap<String, Integer> view = Stock.of(client).asMap();
    view.put("bolt", 0);

    assertEquals(false, view.values().removeIf(old -> view.replace("bolt", old, 5)));
    assertEquals(Map.of("bolt", 5), view);
  }
}
