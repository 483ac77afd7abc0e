package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.server.platform.env.Environment;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class GatedEnvironmentTest {

  @Test
  void nothingFallsBackToADefaultInsteadOfTheRealEnvironment() throws Exception {
    for (Method method : Environment.class.getMethods()) {
      Method own = GatedEnvironment.class.getMethod(method.getName(), method.getParameterTypes());
      assertFalse(own.getDeclaringClass().isInterface(), method::toString);
    }
  }
}
