package dev.balsa.jepsen.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.balsa.api.KeyValue;
import dev.balsa.server.api.wire.ConsoleMethods;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** The console's own calls, and the pages for monitoring. */
record ConsoleSteps(Dice dice, Keys keys, StoreModel model) {
  private static final List<String> PAGES =
      List.of("/metrics", "/version", "/livez", "/debug/vars", "/console/");

  Step any() {
    return switch (dice.below(10)) {
      case 0, 1 -> tree();
      case 2 -> search();
      case 3, 4, 5, 6 -> changes();
      case 7 -> moment();
      case 8 -> step(new HttpCall(dice.of(PAGES), null), json -> {});
      default -> asRoot(dice.of(aboutTheMember()));
    };
  }

  private List<HttpCall> aboutTheMember() {
    Span span = keys.group().all();
    return List.of(
        new HttpCall("about"),
        new HttpCall("figures"),
        new HttpCall("member").with("id", 0),
        new HttpCall("top").with("sort", "cpu").with("limit", 1_000),
        new HttpCall("top")
            .with("client", "127.0.0.1")
            .with("key", span.key())
            .with("range_end", span.end()));
  }

  private static Step asRoot(HttpCall call) {
    return new Step(List.of(call), session -> send(session.rootRoute(), call));
  }

  private static Step step(HttpCall call, Consumer<JsonObject> check) {
    return new Step(List.of(call), session -> check.accept(send(session.route(), call)));
  }

  private static JsonObject send(Route route, HttpCall call) throws InterruptedException {
    try {
      HttpResponse<InputStream> response = call.start(route).get();
      String body;
      try (InputStream in = response.body()) {
        body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
      if (response.statusCode() == 401 || response.statusCode() == 429) {
        route.member().forgetTokens();
        throw new Unanswered(body);
      }
      Violation.require(response.statusCode() == 200, "%d %s", response.statusCode(), body);
      return call.body() == null
          ? new JsonObject()
          : JsonParser.parseString(body).getAsJsonObject();
    } catch (IOException | ExecutionException e) {
      throw new Unanswered("connection: " + e);
    }
  }

  private long readableRevision() {
    return Math.min(model.revision(), Math.max(model.compactRevision(), keys.revision()));
  }

  private Step moment() {
    long revision = readableRevision();
    boolean now = !dice.oneIn(3);
    HttpCall call = new HttpCall("moment");
    if (!now) {
      call.with("revision", revision);
    } else if (dice.oneIn(2)) {
      call.with("at", "now").with("zone", "Europe/Berlin");
    } else {
      call.with("time_ms", 0);
    }
    return step(
        call,
        json ->
            Messages.requireEqual(
                "at_revision", now ? model.revision() : revision, number(json, "at_revision")));
  }

  private Step tree() {
    Keys.Group group = keys.group();
    ByteString prefix = group.prefix().substring(0, dice.oneIn(3) ? 1 : group.prefix().size());
    long revision = readableRevision();
    HttpCall call =
        new HttpCall("tree")
            .with("prefix", prefix)
            .with("separator", ByteString.copyFromUtf8(dice.of(List.of("/", "", "0"))))
            .with("limit", dice.of(List.of(1, 200, 1_000)))
            .with("revision", revision);
    if (dice.oneIn(4)) {
      call.with("contains", ByteString.copyFromUtf8(Integer.toString(dice.below(10_000))));
    } else if (dice.oneIn(3)) {
      call.with("from", keys.key(group));
    }
    boolean isFromStart = !call.body().has("contains") && !call.body().has("from");
    return step(
        call,
        json -> {
          long all = model.read(Span.below(prefix), revision).size();
          Messages.requireEqual("keys", all, number(json, "keys"));
          long listed = 0;
          for (JsonElement entry : json.getAsJsonArray("entries")) {
            listed += keysOf(entry.getAsJsonObject(), revision);
          }
          if (isFromStart && !json.has("next")) {
            Messages.requireEqual("the keys of all entries", all, listed);
          }
        });
  }

  /** Searches a range, over gRPC as balsactl does. */
  private Step search() {
    Span span = keys.group().all();
    long revision = readableRevision();
    HttpCall search =
        new HttpCall("tree")
            .with("key", span.key())
            .with("range_end", span.end())
            .with("contains", ByteString.copyFromUtf8(Integer.toString(dice.below(100))))
            .with("revision", revision);
    Call call =
        new Call(ConsoleMethods.CALL, ConsoleMethods.request("tree", search.body().toString()));
    return new Step(
        List.of(search, call),
        session -> {
          String answer = session.route().ask(call).as(BytesValue.class).getValue().toStringUtf8();
          JsonObject json = JsonParser.parseString(answer).getAsJsonObject();
          Messages.requireEqual(
              "keys", (long) model.read(span, revision).size(), number(json, "keys"));
          for (JsonElement entry : json.getAsJsonArray("entries")) {
            keysOf(entry.getAsJsonObject(), revision);
          }
        });
  }

  private long keysOf(JsonObject entry, long revision) {
    if (entry.has("prefix")) {
      long expected = model.read(Span.below(bytes(entry, "prefix")), revision).size();
      Messages.requireEqual("the keys of a branch", expected, number(entry, "keys"));
      return expected;
    }
    List<KeyValue> expected =
        model.read(Span.of(bytes(entry, "key")), revision).stream()
            .map(kv -> kv.toBuilder().clearValue().clearLease().build())
            .toList();
    Messages.requireEqual("entry", expected, List.of(key(entry).build()));
    return 1;
  }

  private Step changes() {
    Span drawn = dice.oneIn(3) ? keys.group().all() : keys.wideSpan();
    Span span = drawn.key().isEmpty() ? Span.ALL : drawn;
    long before = dice.oneIn(2) ? model.revision() + 1 : keys.revision();
    int preview = dice.of(List.of(1, 256, Integer.MAX_VALUE));
    HttpCall call =
        new HttpCall("changes")
            .with("key", span.key())
            .with("range_end", span.end())
            .with("before", before)
            .with("limit", dice.of(List.of(1, 50, 1_000)))
            .with("preview", preview);
    return step(call, json -> requireChanges(json, span, before, preview));
  }

  private void requireChanges(JsonObject json, Span span, long before, int preview) {
    long oldest = Math.max(1, model.compactRevision());
    List<KeyValue> expected = new ArrayList<>();
    if (span.end().isEmpty() && !json.has("next")) {
      model.read(span, oldest).stream()
          .filter(kv -> kv.getModRevision() < oldest)
          .forEach(expected::add);
    }
    model
        .events(span, json.has("next") ? number(json, "next") : oldest)
        .forEach(event -> expected.add(event.getKv()));
    expected.removeIf(kv -> kv.getModRevision() >= before);
    JsonArray changes = json.getAsJsonArray("changes");
    if (json.has("incomplete_revision")) { // its last changes are left out
      long cut = number(json, "incomplete_revision");
      int end = (int) expected.stream().filter(kv -> kv.getModRevision() <= cut).count();
      expected.subList(end - (expected.size() - changes.size()), end).clear();
    }
    Collections.reverse(expected);
    Messages.requireEqual("the number of changes", expected.size(), changes.size());
    for (int i = 0; i < changes.size(); i++) {
      JsonObject change = changes.get(i).getAsJsonObject();
      KeyValue.Builder kv = key(change.getAsJsonObject("kv"));
      if (change.has("size")) {
        ByteString digest = expected.get(i).getValue();
        ByteString shown = bytes(change, "preview");
        int size = Values.sizeOf(digest);
        Messages.requireEqual("size", (long) size, number(change, "size"));
        Messages.requireEqual("the size of the preview", Math.min(preview, size), shown.size());
        kv.setLease(number(change, "lease"));
        kv.setValue(shown.size() == size ? Values.digest(shown) : digest);
      }
      Messages.requireEqual("change " + i, expected.get(i), kv.build());
    }
  }

  private static KeyValue.Builder key(JsonObject json) {
    return KeyValue.newBuilder()
        .setKey(bytes(json, "key"))
        .setCreateRevision(number(json, "create_revision"))
        .setModRevision(number(json, "mod_revision"))
        .setVersion(number(json, "version"));
  }

  private static long number(JsonObject json, String field) {
    return json.get(field).getAsLong();
  }

  private static ByteString bytes(JsonObject json, String field) {
    return Json.bytes(json.get(field).getAsString());
  }
}
