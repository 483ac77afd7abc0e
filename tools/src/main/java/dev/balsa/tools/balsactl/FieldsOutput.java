package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.api.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Collects lines of the form {@code "Name" : value}. */
final class FieldsOutput {

  /** Each gives its line with decimal IDs, or with hexadecimal ones. */
  private final List<Function<Boolean, String>> lines = new ArrayList<>();

  static FieldsOutput of(ResponseHeader header) {
    return new FieldsOutput().header(header);
  }

  FieldsOutput header(ResponseHeader header) {
    id("ClusterID", header.getClusterId()).id("MemberID", header.getMemberId());
    if (header.getRevision() > 0) {
      add("Revision", header.getRevision());
    }
    return unsigned("RaftTerm", header.getRaftTerm());
  }

  private static String line(String name, Object value) {
    return "\"" + name + "\" : " + value;
  }

  FieldsOutput add(String name, Object value) {
    lines.add(hex -> line(name, value));
    return this;
  }

  /** Adds the ID of a member or cluster. */
  FieldsOutput id(String name, long id) {
    lines.add(hex -> line(name, hex ? Long.toHexString(id) : Long.toUnsignedString(id)));
    return this;
  }

  /** Adds the ID of a lease. */
  FieldsOutput lease(String name, long id) {
    lines.add(hex -> line(name, hex ? RawBytes.leaseId(id) : id));
    return this;
  }

  FieldsOutput unsigned(String name, long value) {
    return add(name, Long.toUnsignedString(value));
  }

  FieldsOutput quoted(String name, ByteString value) {
    return add(name, RawBytes.quoted(value));
  }

  FieldsOutput quoted(String name, String value) {
    return add(name, RawBytes.quoted(value));
  }

  /** Adds a list of names. No space follows the colon of an empty one. */
  FieldsOutput names(String name, List<String> values) {
    String line = line(name, String.join(" ", values.stream().map(RawBytes::quoted).toList()));
    lines.add(hex -> line.stripTrailing());
    return this;
  }

  /** Adds an empty line, as etcdctl does after some groups. */
  FieldsOutput blank() {
    lines.add(hex -> "");
    return this;
  }

  /**
   * @param prefix in front of every name: empty, or {@code Prev}
   */
  FieldsOutput keyValue(String prefix, dev.balsa.api.KeyValue kv) {
    return quoted(prefix + "Key", kv.getKey())
        .add(prefix + "CreateRevision", kv.getCreateRevision())
        .add(prefix + "ModRevision", kv.getModRevision())
        .add(prefix + "Version", kv.getVersion())
        .quoted(prefix + "Value", kv.getValue())
        .lease(prefix + "Lease", kv.getLease());
  }

  List<String> lines(boolean hex) {
    return lines.stream().map(line -> line.apply(hex)).toList();
  }
}
