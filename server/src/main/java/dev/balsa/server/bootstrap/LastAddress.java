package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.DirectoryEntry;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a member last ran, for a start while DNS is down. It has a file of its own, because the
 * ports open before the store with the member list does.
 *
 * @param address the address of the peer port
 * @param host the host of the advertised peer URL
 */
record LastAddress(InetAddress address, String host) {

  private static final Log LOG = Log.of(LastAddress.class);

  private static Path file(BalsaConfig config) {
    return DirectoryEntry.ADDRESS.in(config.memberDir());
  }

  /** Reads the file; empty if it is missing or damaged, which only costs a wait for DNS. */
  static Optional<LastAddress> read(BalsaConfig config) {
    try {
      String[] lines = Files.readString(file(config), StandardCharsets.ISO_8859_1).split("\n", -1);
      byte[] address = NetUtil.createByteArrayFromIpAddressString(lines[0]);
      return address == null || lines.length != 3
          ? Optional.empty()
          : Optional.of(new LastAddress(InetAddress.getByAddress(address), lines[1]));
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  /** Writes the file, if it has something else. */
  void write(BalsaConfig config) {
    try {
      if (Files.isDirectory(config.memberDir()) && !read(config).equals(Optional.of(this))) {
        Files.writeString(file(config), NetUtil.toAddressString(address) + "\n" + host + "\n");
      }
    } catch (IOException e) {
      LOG.warn("cannot store this member's address; its next start may have to wait for DNS", e);
    }
  }
}
