package dev.balsa.tools.waldump;

import dev.balsa.tools.encryption.EncryptionFlags;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.Program;
import dev.balsa.wal.TornTail;
import dev.balsa.wal.WalDamagedException;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "wal-dump",
    description =
        "Prints a Balsa or etcd write-ahead log: cluster and member IDs, entries with their"
            + " requests, hard states and snapshot marks. Never modifies a file.",
    optionListHeading = "%nOptions:%n",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The whole log was read. A torn tail, which a crash may leave, is reported.",
      "1:The log is damaged; the file and offset are reported.",
      "2:Invalid usage, no log found, or the output cannot be written."
    },
    footer = {
      "",
      "Examples:",
      "  wal-dump default.etcd                     everything, one line per record",
      "  wal-dump default.etcd --type put,txn      only puts and transactions",
      "  wal-dump default.etcd --from 100 --to 120 the entries around index 110",
      "  wal-dump default.etcd --type conf-change  membership changes",
      "  wal-dump default.etcd --json | jq -r 'select(.kind == \"put\").content.key | @base64d'",
      "",
      "How to read it:",
      "  An entry is one change, with its index and its leader's term. Entries up to the"
          + " commit index",
      "  of the last state are committed; beyond it, a later entry with the same index"
          + " replaces an entry",
      "  and all that follow. An entry's type is the request it carries (put, txn,"
          + " lease-grant, ...),",
      "  conf-change for a membership change, or empty for a new leader's first entry.",
      "  A snapshot record means that the store on disk covers the log up to its index.",
      "  In Balsa's log, the first entry of each second shows the leader's time. Each attempt of an",
      "  exactly-once write has an entry with the same write ID, but only one of them has an effect.",
    })
public final class WalDump implements Callable<Integer> {

  private static final int DAMAGED = 1;
  private static final int USAGE_ERROR = 2;
  private static final int SHORT_TEXT_CHARS = 120;

  private final Disk disk;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      description = "A data directory (such as default.etcd), or the directory of the log itself.")
  private Path directory;

  @Option(
      names = "--from",
      paramLabel = "INDEX",
      description = "Only entries and snapshots from this index on.")
  private Long from;

  @Option(
      names = "--to",
      paramLabel = "INDEX",
      description = "Only entries and snapshots up to this index.")
  private Long to;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      split = ",",
      description = {
        "Only these types, separated by commas. Records: metadata, entry, state, snapshot,"
            + " crc (checksums, hidden by default). Entries: normal, conf-change, conf-change-v2,"
            + " empty. Requests: put, delete-range, txn, compaction, lease-grant, ..."
      })
  private List<String> types = new ArrayList<>();

  @Option(
      names = "--json",
      description = "One JSON object per line; bytes in base64, 64-bit numbers as strings.")
  private boolean json;

  @Option(names = "--full", description = "Do not truncate long keys and values.")
  private boolean full;

  @Mixin private EncryptionFlags encryption;

  private long records;
  private long entries;
  private long firstIndex;
  private long lastIndex;
  private long commit;
  private boolean damaged;

  WalDump(Disk disk) {
    this.disk = disk;
  }

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] args) {
    System.exit(Program.run(commandLine(new FileDisk()), USAGE_ERROR, args));
  }

  public static CommandLine commandLine(Disk disk) {
    return Program.withHelp(new CommandLine(new WalDump(disk)))
        .setExecutionExceptionHandler(
            (failure, commandLine, parsed) -> {
              FailureText.print("wal-dump: ", failure, commandLine.getErr());
              return USAGE_ERROR;
            });
  }

  @Override
  public Integer call() throws IOException {
    checkTypes();
    PrintWriter out = spec.commandLine().getOut();
    DumpOutput output =
        json
            ? new JsonOutput(out)
            : new TextOutput(out, full ? Integer.MAX_VALUE : SHORT_TEXT_CHARS);
    RecordFilter filter = new RecordFilter(from, to, types);
    Path log = LogLocation.find(disk, directory);
    Disk decrypted = encryption.unlock(disk, directory, log).disk();
    try (WalReader reader = WalReader.open(decrypted, log)) {
      read(reader, filter, output);
      output.end(
          new DumpOutput.Summary(
              reader.segments().size(), records, entries, firstIndex, lastIndex, commit));
    } catch (WalDamagedException e) { // a segment cannot even be opened
      damaged = true;
      output.damage(e.file(), e.offset(), e.reason());
    }
    out.flush();
    return damaged ? DAMAGED : 0;
  }

  private void read(WalReader reader, RecordFilter filter, DumpOutput output) throws IOException {
    try {
      for (WalRecord record = reader.next(); record != null; record = reader.next()) {
        RecordLine line = decode(record, output);
        count(line);
        if (filter.shows(line)) {
          output.line(line);
        }
      }
      TornTail torn = reader.torn();
      if (torn != null) {
        output.torn(torn.file(), torn.offset(), torn.reason());
      }
    } catch (WalDamagedException e) {
      damaged = true;
      output.damage(e.file(), e.offset(), e.reason());
    }
  }

  /**
   * A complete record with invalid content is damage, too, but the records after it are not
   * affected.
   */
  private RecordLine decode(WalRecord record, DumpOutput output) {
    try {
      return RecordDecoder.decode(record);
    } catch (IllegalArgumentException e) {
      damaged = true;
      output.damage(record.file(), record.offset(), e.getMessage());
      return RecordDecoder.undecoded(record);
    }
  }

  private void count(RecordLine line) {
    records++;
    if (line.labels().get(0).equals("entry")) {
      entries++;
      firstIndex = firstIndex == 0 ? line.index() : firstIndex;
      lastIndex = line.index();
    } else if (line.content().get("commit") instanceof Long index) {
      commit = index;
    }
  }

  private void checkTypes() {
    types = types.stream().map(type -> type.strip().toLowerCase(Locale.ROOT)).toList();
    Set<String> known = RecordFilter.knownTypes();
    for (String type : types) {
      if (!known.contains(type)) {
        throw new ParameterException(
            spec.commandLine(),
            "unknown type " + type + "; valid types: " + String.join(", ", known));
      }
    }
  }
}
