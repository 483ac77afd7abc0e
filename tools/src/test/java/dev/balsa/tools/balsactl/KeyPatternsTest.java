package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Put;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** History, diff and undo for keys in several places, such as a Kubernetes namespace. */
class KeyPatternsTest {

  private static final String NAMESPACE = "/registry/namespaces/shop";
  private static final String SHOP = "--pattern /registry/*/shop/ " + NAMESPACE;
  private static final List<String> CONTENT =
      List.of("/registry/configmaps/shop/a", "/registry/services/specs/shop/web");

  private final EmbeddedBalsa server = EmbeddedBalsa.builder().listen().start();
  private final Ctl ctl = new Ctl(server.endpoints().get(0));

  @AfterEach
  void stop() {
    server.close();
  }

  private Output run(String line) {
    Output output = ctl.balsactl("", line.split(" ", -1));
    assertEquals(0, output.exit(), output.toString());
    return output;
  }

  private long put(String key, ByteString value) {
    return server
        .client()
        .kv()
        .put(Put.of(Bytes.of(key), Bytes.from(value)))
        .await()
        .header()
        .revision();
  }

  private long put(String key, String value) {
    return put(key, ByteString.copyFromUtf8(value));
  }

  private void delete(String key) {
    server.client().kv().delete(Delete.key(key)).await();
  }

  /** A protobuf message from pairs of field number and value. */
  private static ByteString message(Object... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i += 2) {
      UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
      if (fields[i + 1] instanceof Integer number) {
        field.addVarint(number);
      } else if (fields[i + 1] instanceof String text) {
        field.addLengthDelimited(ByteString.copyFromUtf8(text));
      } else {
        field.addLengthDelimited((ByteString) fields[i + 1]);
      }
      message.mergeField((Integer) fields[i], field.build());
    }
    return message.build().toByteString();
  }

  private static ByteString object(String kind, ByteString content) {
    return ByteString.copyFromUtf8("k8s\0")
        .concat(message(1, message(1, "v1", 2, kind), 2, content));
  }

  /** Creates a namespace and deletes it as Kubernetes does; returns the revision before that. */
  private long deleteNamespace() {
    put(NAMESPACE, object("Namespace", message(1, message(1, "shop"), 3, message(1, "Active"))));
    ByteString data = message(1, "limit", 2, "5");
    put(CONTENT.get(0), object("ConfigMap", message(1, message(1, "a", 3, "shop"), 2, data)));
    long before = put(CONTENT.get(1), "web");
    ByteString marked = message(1, "shop", 9, message(1, 86_400));
    put(NAMESPACE, object("Namespace", message(1, marked, 3, message(1, "Terminating"))));
    CONTENT.forEach(this::delete);
    delete(NAMESPACE);
    put(NAMESPACE + "2", "other");
    put("/registry/configmaps/shop2/a", "other");
    put("/registry/configmaps/other/shop", "other");
    return before;
  }

  @Test
  void oneUndoRestoresANamespaceAndNothingElse() {
    long before = deleteNamespace();
    String preview = run("undo " + SHOP + " --dry-run --to " + before).out();
    assertTrue(preview.contains("restore " + CONTENT.get(0) + " ConfigMap shop/a\n"), preview);
    String done = run("undo " + SHOP + " --yes --to " + before).out();
    assertTrue(done.startsWith("3 restored, 0 changed back, 0 deleted, 0 left"), done);
    String rest = run("diff --from " + before).out();
    assertTrue(rest.contains("3 created, 0 changed, 0 deleted"), rest);
    assertFalse(rest.contains("/shop/"), rest);
  }

  @Test
  void historyAndDiffShowDecodedObjects() {
    long before = deleteNamespace();
    String history = run("history " + NAMESPACE).out();
    assertTrue(history.contains("changed " + NAMESPACE + " Namespace shop (terminating)"), history);
    assertTrue(history.contains("  +   deletionTimestamp: 1970-01-02T00:00:00Z\n"), history);
    assertTrue(history.contains("  -   phase: Active\n"), history);
    String diff = run("diff " + SHOP + " --from " + before).out();
    assertTrue(diff.contains("  - kind: ConfigMap\n"), diff);
    assertTrue(diff.contains("  - data:\n  -   limit: '5'\n"), diff);
    assertTrue(diff.contains("0 created, 0 changed, 3 deleted"), diff);
  }

  @Test
  void aDamagedObjectIsShownAsBytes() {
    put("k", "k8s\0\n\u007f");
    assertTrue(run("history k").out().contains("\"k8s\\x00\\n\\x7f\""));
  }

  private List<String> revisions(String line) {
    return run(line).out().lines().map(each -> each.split(" ", -1)[0]).toList();
  }

  @Test
  void theHistoryOfSeveralRangesIsMergedNewestFirstWithoutDuplicates() {
    List.of("a/1", "b/1", "c/1", "a/2", "c/2", "b/2").forEach(key -> put(key, "v"));
    assertEquals(List.of("6", "5", "4", "2"), revisions("history --prefix c/ a/ a/1"));
    assertEquals(List.of("6", "5"), revisions("history --prefix c/ a/ --limit 2"));
    assertEquals(List.of("4", "3"), revisions("history --pattern */1 --limit 2"));
    assertEquals(List.of("3"), revisions("history --pattern */1 --from 2 --to 3"));
    assertTrue(run("diff --prefix c/ a/ a/1 --from 1").out().contains("4 created"));
  }

  @Test
  void withoutThePatternFlagAStarIsLiteralAndAHintIsPrinted() {
    put("a*b", "star");
    put("axb", "other");
    assertEquals(List.of("2"), revisions("history --prefix a*"));
    assertEquals(List.of("2"), revisions("history --pattern a\\*b"));
    for (String command : List.of("history", "diff --from 1", "undo --to 1 --yes")) {
      assertTrue(run(command + " --prefix x/*/y").err().contains("add --pattern"), command);
    }
  }

  @Test
  void patternsWorkWithAnotherServerAsTheSource() {
    try (EmbeddedBalsa backup = EmbeddedBalsa.builder().listen().start()) {
      List.of("a/x", "b/y", "c/x").forEach(key -> backup.client().kv().put(key, "old").await());
      put("d/x", "new");
      put("d/y", "new");
      run("undo --pattern */x --yes --from-server " + backup.endpoints().get(0));
      assertEquals("a/x\nold\nc/x\nold\nd/y\nnew\n", run("get --from-key a").out());
    }
  }
}
