package dev.balsa.jepsen.requests;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A request for a page, or a call of the console.
 *
 * @param body null for a GET
 */
record HttpCall(String path, JsonObject body) implements Request {
  HttpCall(String name) {
    this("/balsa/" + name, new JsonObject());
  }

  HttpCall with(String field, Object value) {
    body.addProperty(
        field, value instanceof ByteString bytes ? Json.base64(bytes) : value.toString());
    return this;
  }

  CompletableFuture<HttpResponse<InputStream>> start(Route route) throws InterruptedException {
    return route.member().http(path, body, route.protocol(), route.user());
  }

  @Override
  public Stream<String> names() {
    Stream<String> fields = body == null ? Stream.of() : body.keySet().stream();
    return Stream.concat(Stream.of(path), fields.map(field -> path + " " + field));
  }

  @Override
  public String toString() {
    return Messages.brief(body == null ? path : path + " " + body);
  }
}
