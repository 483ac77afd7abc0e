package dev.balsa.tools.waldump;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.balsa.api.WireExtension;
import dev.balsa.server.state.command.AutopilotProto.Update;
import dev.balsa.server.state.command.FormatProto.RaiseFormat;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import dev.balsa.server.state.command.LeaseTimeProto.LeaseProgress;
import dev.balsa.server.state.command.TokenUsesProto.TokenUses;
import dev.balsa.server.state.command.WriteIdProto;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decodes the fields that Balsa adds to etcd's messages in the log. */
final class ExtensionDecoder {

  /** Converts a field's number ({@code Long}) or bytes ({@code ByteString}) for display. */
  private interface Conversion<T> {
    Object apply(T value) throws InvalidProtocolBufferException;
  }

  /** Every extension that an entry can contain. A dump shows it under its name in lower case. */
  private static final Map<WireExtension, Conversion<Object>> CONVERSIONS =
      Map.ofEntries(
          entry(WireExtension.MAX_STALENESS_NANOS, number(nanos -> nanos)),
          entry(WireExtension.PUT_WRITE_ID, message(WriteIdProto.WriteId.parser())),
          entry(WireExtension.DELETE_WRITE_ID, message(WriteIdProto.WriteId.parser())),
          entry(WireExtension.TXN_WRITE_ID, message(WriteIdProto.WriteId.parser())),
          entry(WireExtension.GRANT_WRITE_ID, message(WriteIdProto.WriteId.parser())),
          entry(WireExtension.REVOKE_WRITE_ID, message(WriteIdProto.WriteId.parser())),
          entry(WireExtension.KEPT_VALUES_LIMIT, number(bytes -> bytes)),
          entry(WireExtension.POOLED_LEASE, number(flag -> flag != 0)),
          entry(WireExtension.LEASE_PROGRESS, bytes(ExtensionDecoder::leaseProgress)),
          entry(WireExtension.TOKEN_USES, message(TokenUses.parser())),
          entry(WireExtension.RAISE_FORMAT, message(RaiseFormat.parser())),
          entry(WireExtension.RAISE_REVISION, message(RaiseRevision.parser())),
          entry(WireExtension.RAISE_REVISION_TO, message(RaiseRevision.parser())),
          entry(WireExtension.AUTOPILOT_UPDATE, message(Update.parser())),
          entry(WireExtension.FINISH_MOVE, message(Empty.parser())),
          entry(WireExtension.ENTRY_TIME, number(ExtensionDecoder::time)));

  private ExtensionDecoder() {}

  /** The name of a field that etcd's message lacks; its number if a later version wrote it. */
  static String name(Descriptor carrier, int number) {
    return find(carrier, number)
        .map(field -> field == WireExtension.ENTRY_TIME ? "time" : field.name())
        .orElse("field_" + number)
        .toLowerCase(Locale.ROOT);
  }

  /** The decoded value of such a field; the raw one if it has no known meaning. */
  static Object value(Descriptor carrier, int number, Object raw) {
    Optional<WireExtension> field = find(carrier, number);
    try {
      return field.isEmpty() ? raw : CONVERSIONS.get(field.get()).apply(raw);
    } catch (InvalidProtocolBufferException foreign) {
      return raw; // a request is logged as it was sent, and a client can put anything there
    }
  }

  private static Optional<WireExtension> find(Descriptor carrier, int number) {
    return Stream.of(WireExtension.values())
        .filter(field -> field.number() == number && field.carrier().equals(carrier.getName()))
        .filter(CONVERSIONS::containsKey)
        .findFirst();
  }

  private static Conversion<Object> number(Conversion<Long> conversion) {
    return raw -> raw instanceof Long number ? conversion.apply(number) : raw;
  }

  private static Conversion<Object> bytes(Conversion<ByteString> conversion) {
    return raw -> raw instanceof ByteString bytes ? conversion.apply(bytes) : raw;
  }

  private static Conversion<Object> message(Parser<? extends Message> parser) {
    return bytes(body -> MessageTree.of(parser.parseFrom(body)));
  }

  private static Name time(long second) {
    return new Name(Instant.ofEpochSecond(Integer.toUnsignedLong((int) second)).toString());
  }

  /** The entry stores each lease's ID as its difference from the one before. */
  private static Object leaseProgress(ByteString body) throws InvalidProtocolBufferException {
    LeaseProgress progress = LeaseProgress.parseFrom(body);
    List<Id> ids = new ArrayList<>();
    long id = 0;
    for (long difference : progress.getIdleIdsList()) {
      id += difference;
      ids.add(new Id(id));
    }
    Map<String, Object> tree = MessageTree.of(progress);
    tree.replace("idle_ids", ids);
    return tree;
  }
}
