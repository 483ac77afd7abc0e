package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Programs reach this interface through {@code BalsaServer.memberApi()}. */
class WatchApiTest {

  @Test
  void anImplementationOnlyHasToOpenWatches() {
    assertEquals(
        List.of("openWatch"),
        Stream.of(WatchApi.class.getMethods())
            .filter(method -> Modifier.isAbstract(method.getModifiers()))
            .map(Method::getName)
            .distinct()
            .toList());
  }
}
