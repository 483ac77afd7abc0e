package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.SECOND;

import dev.balsa.api.TxnRequest;
import dev.balsa.api.WriteId;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The workload of the map reaches the situations for which it exists. */
class MapWorkloadTest {

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMapIsLinearizableWhileItsCallsShareWritesAndLoseResponses(boolean writeIds)
      throws InterruptedException {
    Stage.play(
        WorkloadKind.MAP,
        stage -> {
          Application application =
              stage.application(
                  "a remote application with or without a proxy",
                  each -> each.ownMember().isEmpty() && writeIds == (each.proxy == null));
          AtomicBoolean sentId = new AtomicBoolean();
          application.losesRequest =
              request -> {
                if (request instanceof TxnRequest txn && WriteId.in(txn) != null) {
                  sentId.set(true);
                }
                return false;
              };
          application.addresses().forEach(url -> application.route(url).lose(16));
          stage.pass(5 * SECOND);
          application.addresses().forEach(url -> application.route(url).lose(0));
          stage.require("writes with or without IDs", sentId.get() == writeIds);
          stage.requireMark("responses lost");
          stage.requireMark("map writes with several updates");
          stage.requireMark("map updates in shared transactions");
          stage.requireMark("map reads of own writes");
        },
        AppFault.UNROUTED);
  }
}
