package dev.balsa.server.storage.restore;

import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;

/**
 * A member to be created.
 *
 * @param membersAt gives all members of its cluster, sorted by ID, unsigned; their IDs may depend
 *     on the restored revision
 */
public record RestoreConfig(
    String name,
    Path dataDir,
    Path walDir,
    LongFunction<List<MemberInfo>> membersAt,
    Encryption encryption) {

  /** Prepares the encryption of new files, which may be none. */
  @FunctionalInterface
  public interface Encryption {
    DataEncryption create(Disk disk, Path memberDir, Path walDir) throws IOException;
  }

  /** The new member and its cluster, with their final IDs. */
  public record Membership(MemberInfo self, List<MemberInfo> members) {

    public long clusterId() {
      return MemberIds.clusterId(members.stream().map(MemberInfo::id).toList());
    }
  }

  /** The number of members. */
  public int size() {
    return membersAt.apply(0).size();
  }

  Membership membership(long revision) {
    List<MemberInfo> members = membersAt.apply(revision);
    return new Membership(
        members.stream()
            .filter(member -> member.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(name + " is not among its members")),
        members);
  }
}
