package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.raft.node.RequestSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class PasswordChecksTest {
  private static final ByteString HASH = ByteString.copyFromUtf8("right");
  private final RequestSource connection = new RequestSource("one", "host");
  private int comparisons;
  private final PasswordChecks checks =
      new PasswordChecks(
          (password, hash) -> {
            comparisons++;
            return hash.toStringUtf8().equals(password);
          });

  @Test
  void onlyEqualLogInsThatWaitTogetherOnOneConnectionShareAComparison() {
    List<BooleanSupplier> waiting =
        List.of(
            checks.of(connection, "right", HASH),
            checks.of(connection, "right", HASH),
            checks.of(connection, "wrong", HASH),
            checks.of(connection, "right", ByteString.copyFromUtf8("changed")),
            checks.of(new RequestSource("other", "host"), "right", HASH));

    assertEquals(
        List.of(true, true, false, false, true),
        waiting.stream().map(BooleanSupplier::getAsBoolean).toList());
    assertEquals(4, comparisons);

    assertTrue(checks.of(connection, "right", HASH).getAsBoolean());
    assertEquals(5, comparisons);
  }
}
