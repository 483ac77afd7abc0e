package dev.balsa.tools.balsautl;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.etcdcompat.takeover.EtcdConverter;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.server.storage.store.EtcdStub;
import dev.balsa.tools.output.Program;
import dev.balsa.wal.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "convert-to-etcd",
    description =
        "Converts the data directory of a stopped Balsa member back to etcd's format. The"
            + " directory must come from etcd, or from a member that joined an etcd cluster. etcd"
            + " then runs as the same member, with all data written since.",
    footer = {
      "",
      "  systemctl stop balsa",
      "  balsautl convert-to-etcd --data-dir /var/lib/etcd/default",
      "  systemctl start etcd",
    })
final class ConvertToEtcdCommand implements Callable<Integer>, Program.Action {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "The data directory.")
  private Path dataDir;

  @Mixin private StoppedMemberFlags flags;
  @Mixin private OutputFlags output;

  @Override
  public Integer call() throws IOException {
    if (!Files.isDirectory(dataDir)) {
      throw new UtlException(dataDir + " is not a directory");
    }
    StoppedMemberDirectories member = flags.in(dataDir);
    Closeable lock = member.lockToChange();
    try (lock) {
      return convert(member);
    }
  }

  private int convert(StoppedMemberDirectories member) throws IOException {
    BalsaConfig.Builder config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, dataDir.toString())
            .set(MemberSettings.WAL_DIR, member.walDir().toString());
    Path memberDir = config.build().memberDir();
    EtcdConverter.repair(member.disk(), memberDir, member.walDir());
    if (EtcdStub.isEtcds(new FileDisk(), memberDir)) {
      output.err().println(dataDir + " is already an etcd data directory");
      return 0;
    }
    // A log that no etcd can continue is refused before anything is decrypted.
    boolean refused = member.identity().map(owner -> owner.etcdRelease().isEmpty()).orElse(true);
    if (!refused && member.hasFinishedMove()) {
      throw new UtlException(
          "cannot convert after balsactl finish-move: start Balsa, run etcdctl snapshot"
              + " save, and restore the snapshot with etcdutl snapshot restore");
    }
    DataEncryption keys =
        refused ? member.encryption() : flags.encryption().disable(config, new FileDisk());
    EtcdConverter.Result result;
    try (ProgressReporter progress =
        new ProgressReporter(output.err(), "writing", ProgressReporter.BYTES, 0)) {
      result = new EtcdConverter(config.build(), keys).run(progress);
    }
    output.printDone(
        new OutputFlags.Row()
            .put("DATA DIRECTORY", "dataDir", dataDir.toString())
            .put("MEMBER", "memberID", result.memberId(), Long.toHexString(result.memberId()))
            .put("ETCD", "etcdRelease", result.etcdRelease())
            .put("REVISION", "revision", result.revision())
            .put("ENTRIES TO APPLY", "entriesToApply", result.entriesToApply()),
        "%s was converted to etcd's format, as member %x at revision %d: start etcd %s on it"
            .formatted(
                dataDir,
                result.memberId(),
                result.revision(),
                result.etcdRelease().replaceFirst("^(\\d+\\.\\d+).*", "$1")));
    return 0;
  }
}
