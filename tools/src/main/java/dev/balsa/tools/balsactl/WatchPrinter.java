package dev.balsa.tools.balsactl;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.BalsaException;
import dev.balsa.client.CompactedException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.server.config.RawArguments;
import dev.balsa.server.platform.env.UserEnvironment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;

/** Prints the events of a watch, and runs a command for each if one is given. */
final class WatchPrinter implements WatchListener {

  private final BalsaCtl ctl;
  private final List<String> command;
  private final CompletableFuture<Integer> failed;

  /**
   * @param failed is completed with an exit code if the watch must end
   */
  WatchPrinter(BalsaCtl ctl, List<String> command, CompletableFuture<Integer> failed) {
    this.ctl = ctl;
    this.command = command;
    this.failed = failed;
  }

  @Override
  public void onBatch(WatchBatch batch) {
    if (!failed.isDone()) {
      print(response(batch));
    }
    for (WatchEvent event : batch.events()) {
      if (!command.isEmpty() && !failed.isDone()) {
        run(batch.revision(), event);
      }
    }
  }

  private void print(WatchResponse response) {
    CommandOutput output =
        CommandOutput.of(response)
            .simple(() -> simple(response))
            .fields(() -> fields(response))
            .jsonText(() -> json(response));
    try {
      ctl.terminal().runListener(() -> ctl.print(output));
    } catch (UserError unsupportedFormat) {
      failed.completeExceptionally(unsupportedFormat);
    }
  }

  @Override
  public void onProgress(long revision) {
    ctl.terminal().runListener(() -> ctl.terminal().println("progress notify: " + revision));
  }

  /** The command reports the end, through {@link #canceled}, instead of the client's log. */
  @Override
  public void onEnd(RuntimeException reason) {}

  /** Reports why the server has ended a watch. */
  void canceled(BalsaException cause) {
    ctl.terminal().printError("watch was canceled (" + BalsaCtl.explain(cause) + ")");
    long compacted = cause instanceof CompactedException history ? history.compactRevision() : 0;
    print(WatchResponse.newBuilder().setCanceled(true).setCompactRevision(compacted).build());
  }

  private static WatchResponse response(WatchBatch batch) {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    response.getHeaderBuilder().setRevision(batch.revision());
    for (WatchEvent each : batch.events()) {
      Event.Builder event = response.addEventsBuilder();
      event.setType(each.isPut() ? Event.EventType.PUT : Event.EventType.DELETE);
      event.setKv(message(each.kv()));
      each.previous().ifPresent(before -> event.setPrevKv(message(before)));
    }
    return response.build();
  }

  static dev.balsa.api.KeyValue message(KeyValue kv) {
    return dev.balsa.api.KeyValue.newBuilder()
        .setKey(kv.key().toByteString())
        .setValue(kv.value().toByteString())
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setLease(kv.lease())
        .build();
  }

  private List<String> simple(WatchResponse response) {
    List<String> lines = new ArrayList<>();
    for (Event each : response.getEventsList()) {
      boolean put = each.getType() == Event.EventType.PUT;
      lines.add(
          ctl.terminal()
              .coloured(
                  put ? Terminal.Colour.GOOD : Terminal.Colour.BAD, each.getType().toString()));
      if (each.hasPrevKv()) {
        add(lines, each.getPrevKv());
      }
      add(lines, each.getKv());
    }
    return lines;
  }

  private void add(List<String> lines, dev.balsa.api.KeyValue kv) {
    boolean hex = ctl.flags().hex();
    lines.add(hex ? RawBytes.hex(kv.getKey()) : RawBytes.of(kv.getKey()));
    lines.add(hex ? RawBytes.hex(kv.getValue()) : RawBytes.of(kv.getValue()));
  }

  private static FieldsOutput fields(WatchResponse response) {
    FieldsOutput fields = FieldsOutput.of(response.getHeader());
    for (Event each : response.getEventsList()) {
      fields.add("Type", each.getType());
      if (each.hasPrevKv()) {
        fields.keyValue("Prev", each.getPrevKv());
      }
      fields.keyValue("", each.getKv());
    }
    return fields;
  }

  private static String json(WatchResponse response) {
    StringJoiner events = new StringJoiner(",", "[", "]");
    response.getEventsList().forEach(each -> events.add(GoJson.text(each)));
    return "{\"Header\":"
        + GoJson.text(response.getHeader())
        + (",\"Events\":" + (response.getCanceled() ? "null" : events))
        + (",\"CompactRevision\":" + response.getCompactRevision())
        + (",\"Canceled\":" + response.getCanceled())
        + ",\"Created\":false,\"CancelReason\":"
        + GoJson.text(new JsonPrimitive(response.getCancelReason()))
        + "}";
  }

  private void run(long revision, WatchEvent event) {
    ProcessBuilder builder = UserEnvironment.restore(new ProcessBuilder(command).inheritIO());
    builder.environment().put("ETCD_WATCH_REVISION", Long.toString(revision));
    builder.environment().put("ETCD_WATCH_EVENT_TYPE", RawBytes.quoted(event.type().toString()));
    builder.environment().put("ETCD_WATCH_KEY", quoted(event.kv().key().toByteArray()));
    builder.environment().put("ETCD_WATCH_VALUE", quoted(event.kv().value().toByteArray()));
    try {
      int exitCode = builder.start().waitFor();
      if (exitCode != 0) {
        report("exit status " + exitCode);
        failed.complete(UserError.FAILED);
      }
    } catch (IOException e) {
      report(e.getMessage());
      failed.complete(UserError.FAILED);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(String reason) {
    List<String> quoted = command.stream().map(word -> quoted(RawArguments.bytes(word))).toList();
    ctl.terminal().printError("command [" + String.join(" ", quoted) + "] error (" + reason + ")");
  }

  /** Converts quoted octets to text for an environment variable. */
  private static String quoted(byte[] bytes) {
    return ByteString.copyFrom(
            RawBytes.quoted(ByteString.copyFrom(bytes)),
            java.nio.charset.StandardCharsets.ISO_8859_1)
        .toStringUtf8();
  }
}
