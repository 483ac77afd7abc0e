package dev.balsa.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerErrorTest {

  private static Status unknown(String text) {
    return Status.UNKNOWN.withDescription(text);
  }

  @Test
  void everyErrorIsRecognizedByItsTextWithAnyCode() {
    for (ServerError error : ServerError.values()) {
      assertEquals(Optional.of(error), ServerError.of(error.status()));
      assertTrue(error.is(unknown(error.text())), error.name());
      assertTrue(error.is(new IllegalStateException(error.text())), error.name());
    }
  }

  @Test
  void otherWordingsAndAddedAdviceAreRecognized() {
    Map.of(
            "auth: revision in header is old", ServerError.AUTH_OLD_REVISION,
            "etcdserver: too many requests; try again later", ServerError.REQUEST_TOO_MANY_REQUESTS,
            "etcdserver: mvcc: required revision has been compacted: at", ServerError.COMPACTED,
            "balsa: the audit log cannot be written, and without it no request is served",
                ServerError.AUDIT_LOG_UNAVAILABLE)
        .forEach((text, error) -> assertEquals(Optional.of(error), ServerError.ofText(text)));
  }

  @Test
  void aTextThatOnlyResemblesAnErrorIsNone() {
    assertEquals(Optional.empty(), ServerError.of(Status.UNAVAILABLE));
    for (String text :
        List.of(
            "",
            "permission denied",
            "upstream: etcdserver: no leader",
            "etcdserver: unhealthy cluster; try again later")) {
      assertEquals(Optional.empty(), ServerError.ofText(text), text);
    }
  }

  @Test
  void aCancelReasonIsRecognizedWithAnyBeginning() {
    assertEquals(
        Optional.of(ServerError.PERMISSION_DENIED),
        ServerError.ofCancelReason(
            "rpc error: code = PermissionDenied desc = etcdserver: permission denied"));
    assertEquals(
        Optional.of(ServerError.COMPACTED),
        ServerError.ofCancelReason("mvcc: required revision has been compacted"));
    assertEquals(
        Optional.of(ServerError.TOO_MANY_WATCHERS),
        ServerError.ofCancelReason(ServerError.TOO_MANY_WATCHERS.text()));
    assertEquals(Optional.empty(), ServerError.ofCancelReason("mvcc: watcher range is empty"));
  }

  @Test
  void onlyADefiniteRefusalGetsItsCodeBack() {
    assertEquals(
        Status.Code.NOT_FOUND,
        ServerError.withMembersCode(unknown(ServerError.LEASE_NOT_FOUND.text())).getCode());
    for (String text : List.of(ServerError.TIMEOUT.text(), "bad gateway")) {
      assertEquals(Status.Code.UNKNOWN, ServerError.withMembersCode(unknown(text)).getCode());
    }
  }

  @Test
  void aProxysStatusIsNotFromAMember() {
    assertTrue(ServerError.isFromMember(unknown("etcdserver: an error of a later release")));
    assertTrue(ServerError.isFromMember(unknown("unknown service balsa.Writes")));
    assertFalse(ServerError.isFromMember(unknown("HTTP status code 404")));
    assertFalse(ServerError.isFromMember(Status.UNIMPLEMENTED));
  }
}
