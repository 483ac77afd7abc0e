package dev.balsa.jepsen.history;

import dev.balsa.jepsen.history.TxnCondition.Operator;
import dev.balsa.jepsen.history.TxnCondition.Target;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Reads and writes the records of a history file, one per line, with one definition of each: a
 * method takes the record to write, or null, and returns the record that the line describes.
 */
record HistoryRecordCodec(HistoryTokenCodec line) {

  /** Formats a record without its leading keyword. */
  static <R> String text(R record, BiFunction<HistoryRecordCodec, R, R> fields) {
    HistoryTokenCodec line = new HistoryTokenCodec();
    R unused = fields.apply(new HistoryRecordCodec(line), record);
    return line.toString();
  }

  /** The keyword for a constant or a kind of request. */
  private static String word(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private <T> T inBrackets(Supplier<T> content) {
    line.expect("(");
    T found = content.get();
    line.expect(")");
    return found;
  }

  Operation operation(Operation known) {
    var op = line.of(known);
    int client = (int) op.number("c", Operation::client);
    String member = op.name(Operation::member);
    long invoked = op.number("", Operation::invoked);
    boolean never = op.flag("-", each -> each.returned() == Operation.NEVER);
    long returned = never ? Operation.NEVER : op.number("", Operation::returned);
    Request request = request(op.part(Operation::request));
    line.expect("->");
    OperationOutcome outcome = outcome(request, op.part(Operation::outcome));
    return new Operation(client, member, invoked, returned, request, outcome);
  }

  OperationOutcome outcome(Request request, OperationOutcome known) {
    var outcome = line.of(known);
    if (outcome.flag("refused", OperationOutcome.Refused.class::isInstance)) {
      var refused = line.of((OperationOutcome.Refused) known);
      return new OperationOutcome.Refused(refused.text(OperationOutcome.Refused::error));
    }
    if (outcome.flag("unknown", OperationOutcome.Unknown.class::isInstance)) {
      var unknown = line.of((OperationOutcome.Unknown) known);
      return new OperationOutcome.Unknown(unknown.text(OperationOutcome.Unknown::reason));
    }
    var answered = line.of((OperationOutcome.Answered) known);
    return new OperationOutcome.Answered(
        reply(request, answered.part(OperationOutcome.Answered::reply)));
  }

  WatchStart watch(WatchStart known) {
    var watch = line.of(known);
    return new WatchStart(
        (int) watch.number("w", WatchStart::watch),
        (int) watch.number("c", WatchStart::client),
        watch.name(WatchStart::member),
        watch.number("", WatchStart::requested),
        watch.string(WatchStart::key),
        watch.optional(WatchStart::end),
        watch.number("start=", WatchStart::startRevision, 0),
        watch.flag("prev", WatchStart::prevKv),
        watch.flag("no-put", WatchStart::noPut),
        watch.flag("no-delete", WatchStart::noDelete),
        watch.flag("fragment", WatchStart::fragment),
        (int) watch.number("resumes=w", WatchStart::resumes, -1));
  }

  RecordedMessage message(RecordedMessage known) {
    var message = line.of(known);
    int watch = (int) message.number("w", RecordedMessage::watch);
    long time = message.number("", RecordedMessage::time);
    RecordedMessage.Kind kind =
        message.choice(
            RecordedMessage.Kind.values(), each -> word(each.name()), RecordedMessage::kind);
    long revision = message.number("rev=", RecordedMessage::revision, 0);
    long compacted = message.number("compacted=", RecordedMessage::compactRevision, 0);
    boolean fragment = message.flag("fragment", RecordedMessage::fragment);
    String reason = message.optional(each -> ByteText.ofText(each.reason()));
    List<RecordedEvent> events =
        line.list(message.part(RecordedMessage::events), () -> !line.atEnd(), this::event);
    return new RecordedMessage(
        watch, time, kind, revision, compacted, ByteText.text(reason), fragment, events);
  }

  private RecordedEvent event(RecordedEvent known) {
    var event = line.of(known);
    if (!event.flag("delete", RecordedEvent::delete)) {
      line.expect("put");
      KeyVersion kv = version(event.part(RecordedEvent::kv));
      return RecordedEvent.put(kv, previous(event.part(RecordedEvent::prev)));
    }
    var kv = line.of(event.part(RecordedEvent::kv));
    String key = kv.string(KeyVersion::key);
    long revision = kv.number("m=", KeyVersion::modRevision);
    return RecordedEvent.delete(key, revision, previous(event.part(RecordedEvent::prev)));
  }

  /** The previous version; null if there is none. */
  private KeyVersion previous(KeyVersion known) {
    return line.of(known).flag("was", kv -> kv != null) ? version(known) : null;
  }

  StateReading state(StateReading known) {
    var state = line.of(known);
    String member = state.name(StateReading::member);
    long time = state.number("", StateReading::time);
    long revision = state.number("rev=", StateReading::revision);
    long compacted = state.number("compact=", StateReading::compactRevision, 0);
    long hash = state.hex("hash=", StateReading::hash, 0);
    boolean hasLeases = state.flag("leases", each -> each.leases() != null);
    List<Long> leases = hasLeases ? leases(state.part(StateReading::leases)) : null;
    List<KeyVersion> kvs = versions(state.part(StateReading::kvs));
    return new StateReading(member, time, revision, compacted, hash, kvs, leases);
  }

  private List<Long> leases(List<Long> known) {
    return inBrackets(
        () ->
            line.list(known, () -> !line.nextIs(")"), id -> line.of(id).hex("", Long::longValue)));
  }

  Note note(Note known) {
    var note = line.of(known);
    return new Note(note.number("", Note::time), note.text(Note::text));
  }

  private Request request(Request known) {
    String kind = line.of(known).word(each -> word(each.getClass().getSimpleName()));
    return switch (kind) {
      case "range" -> range((Request.Range) known);
      case "put" -> {
        var put = line.of((Request.Put) known);
        yield new Request.Put(
            put.string(Request.Put::key),
            put.string(Request.Put::value),
            put.hex("lease=", Request.Put::lease, 0),
            put.flag("prev", Request.Put::prevKv));
      }
      case "delete" -> {
        var delete = line.of((Request.Delete) known);
        yield new Request.Delete(
            delete.string(Request.Delete::key),
            delete.optional(Request.Delete::end),
            delete.flag("prev", Request.Delete::prevKv));
      }
      case "txn" -> txn((Request.Txn) known);
      case "compact" ->
          new Request.Compact(
              line.of((Request.Compact) known).number("rev=", Request.Compact::revision));
      case "grant" -> {
        var grant = line.of((Request.Grant) known);
        yield new Request.Grant(
            grant.hex("lease=", Request.Grant::id),
            grant.number("ttl=", Request.Grant::ttlSeconds));
      }
      case "revoke" ->
          new Request.Revoke(line.of((Request.Revoke) known).hex("lease=", Request.Revoke::id));
      case "keepalive" ->
          new Request.KeepAlive(
              line.of((Request.KeepAlive) known).hex("lease=", Request.KeepAlive::id));
      case "timetolive" -> {
        var request = line.of((Request.TimeToLive) known);
        yield new Request.TimeToLive(
            request.hex("lease=", Request.TimeToLive::id),
            request.flag("keys", Request.TimeToLive::keys));
      }
      default -> throw new IllegalArgumentException("unknown request type " + kind);
    };
  }

  private Request.Range range(Request.Range known) {
    var range = line.of(known);
    return new Request.Range(
        range.string(Request.Range::key),
        range.optional(Request.Range::end),
        range.number("rev=", Request.Range::revision, 0),
        range.number("limit=", Request.Range::limit, 0),
        range.flag("serializable", Request.Range::serializable),
        range.flag("keys-only", Request.Range::keysOnly),
        range.flag("count-only", Request.Range::countOnly));
  }

  private Request.Txn txn(Request.Txn known) {
    var txn = line.of(known);
    line.expect("if");
    List<TxnCondition> conditions =
        line.list(
            txn.part(Request.Txn::compares),
            () -> line.nextIs("("),
            each -> inBrackets(() -> condition(each)));
    return new Request.Txn(
        conditions,
        branch("then", txn.part(Request.Txn::success)),
        branch("else", txn.part(Request.Txn::failure)));
  }

  private List<Request> branch(String name, List<Request> known) {
    line.expect(name);
    return line.list(known, () -> line.nextIs("("), each -> inBrackets(() -> request(each)));
  }

  private TxnCondition condition(TxnCondition known) {
    var condition = line.of(known);
    Target target =
        condition.choice(Target.values(), each -> word(each.name()), TxnCondition::target);
    String key = condition.string(TxnCondition::key);
    String end = condition.optional(TxnCondition::end);
    Operator operator = condition.choice(Operator.values(), Operator::sign, TxnCondition::operator);
    boolean isText = target == Target.VALUE;
    long number = isText ? 0 : condition.number("", TxnCondition::number);
    String value = isText ? condition.string(TxnCondition::value) : "";
    return new TxnCondition(target, operator, key, end, number, value);
  }

  /**
   * A reply, whose format depends on the request.
   *
   * @param request ignored if the reply is known
   */
  private RecordedReply reply(Request request, RecordedReply known) {
    long revision = line.of(known).number("rev=", RecordedReply::revision);
    return switch ((known == null ? request : known).getClass().getSimpleName()) {
      case "Range" -> {
        var range = line.of((RecordedReply.Range) known);
        long count = range.number("count=", RecordedReply.Range::count);
        boolean more = range.flag("more", RecordedReply.Range::more);
        List<KeyVersion> kvs = versions(range.part(RecordedReply.Range::kvs));
        yield new RecordedReply.Range(revision, kvs, more, count);
      }
      case "Put" -> {
        var put = line.of((RecordedReply.Put) known);
        yield new RecordedReply.Put(revision, previous(put.part(RecordedReply.Put::prev)));
      }
      case "Delete" -> {
        var delete = line.of((RecordedReply.Delete) known);
        yield new RecordedReply.Delete(
            revision,
            delete.number("deleted=", RecordedReply.Delete::deleted),
            versions(delete.part(RecordedReply.Delete::prevs)));
      }
      case "Txn" -> txnReply(revision, (Request.Txn) request, (RecordedReply.Txn) known);
      case "Grant" -> {
        var grant = line.of((RecordedReply.Grant) known);
        yield new RecordedReply.Grant(
            revision,
            grant.hex("lease=", RecordedReply.Grant::id),
            grant.number("ttl=", RecordedReply.Grant::ttlSeconds));
      }
      case "Revoke" -> new RecordedReply.Revoke(revision);
      case "KeepAlive" -> {
        var renewed = line.of((RecordedReply.KeepAlive) known);
        yield new RecordedReply.KeepAlive(
            revision, renewed.number("ttl=", RecordedReply.KeepAlive::ttlSeconds));
      }
      case "TimeToLive" -> {
        var told = line.of((RecordedReply.TimeToLive) known);
        yield new RecordedReply.TimeToLive(
            revision,
            told.number("ttl=", RecordedReply.TimeToLive::ttlSeconds),
            told.number("granted=", RecordedReply.TimeToLive::grantedTtlSeconds),
            line.list(
                told.part(RecordedReply.TimeToLive::keys),
                () -> line.nextIs("\""),
                key -> line.of(key).string(octets -> octets)));
      }
      default -> new RecordedReply.Compact(revision);
    };
  }

  private RecordedReply.Txn txnReply(long revision, Request.Txn request, RecordedReply.Txn known) {
    var txn = line.of(known);
    boolean succeeded = txn.flag("then", RecordedReply.Txn::succeeded);
    if (!succeeded) {
      line.expect("else");
    }
    Iterator<Request> branch =
        known != null
            ? Collections.emptyIterator()
            : (succeeded ? request.success() : request.failure()).iterator();
    List<RecordedReply> replies =
        line.list(
            txn.part(RecordedReply.Txn::replies),
            () -> line.nextIs("(") && branch.hasNext(),
            each -> inBrackets(() -> reply(each == null ? branch.next() : null, each)));
    return new RecordedReply.Txn(revision, succeeded, replies);
  }

  private List<KeyVersion> versions(List<KeyVersion> known) {
    return line.list(known, () -> line.nextIs("{"), this::version);
  }

  KeyVersion version(KeyVersion known) {
    line.expect("{");
    var kv = line.of(known);
    KeyVersion version =
        new KeyVersion(
            kv.string(KeyVersion::key),
            kv.string(KeyVersion::value),
            kv.number("c=", KeyVersion::createRevision),
            kv.number("m=", KeyVersion::modRevision),
            kv.number("v=", KeyVersion::version),
            kv.hex("l=", KeyVersion::lease, 0));
    line.expect("}");
    return version;
  }
}
