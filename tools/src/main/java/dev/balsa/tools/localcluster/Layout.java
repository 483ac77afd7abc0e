package dev.balsa.tools.localcluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Assigns ports and directories to the members. The first member has etcd's default ports; those of
 * each further one are ten thousand higher.
 *
 * <pre>
 *        clients   members
 *   m1      2379      2380
 *   m2     12379     12380
 *   m3     22379     22380
 * </pre>
 *
 * @param port client port of the first member
 * @param data parent of the members' data directories
 */
record Layout(int members, int port, Path data) {
  private static final int PORT_STRIDE = 10_000;
  private static final int MAX_PORT = 65_535;

  /** The reason why this layout is impossible; null if it is valid. */
  String problem() {
    if (members < 1) {
      return "--members must be at least 1";
    }
    if (port < 1 || port > MAX_PORT) {
      return "--port must be between 1 and " + MAX_PORT;
    }
    int maxMembers = (MAX_PORT - 1 - port) / PORT_STRIDE + 1;
    return members > maxMembers
        ? "--members must be at most "
            + maxMembers
            + ": more members would need ports above "
            + MAX_PORT
        : null;
  }

  /** The numbers of all members: 1, 2, ... */
  List<Integer> numbers() {
    return IntStream.rangeClosed(1, members).boxed().toList();
  }

  String name(int member) {
    return "m" + member;
  }

  int clientPort(int member) {
    return port + (member - 1) * PORT_STRIDE;
  }

  int peerPort(int member) {
    return clientPort(member) + 1;
  }

  Path directory(int member) {
    return data.resolve(name(member) + ".etcd");
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  /** The flags of a member, which are etcd's. */
  List<String> flags(int member, List<String> more) {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--name=" + name(member),
                "--data-dir=" + directory(member),
                "--listen-client-urls=" + url(clientPort(member)),
                "--advertise-client-urls=" + url(clientPort(member)),
                "--listen-peer-urls=" + url(peerPort(member)),
                "--initial-advertise-peer-urls=" + url(peerPort(member)),
                "--initial-cluster-token=local-cluster",
                "--initial-cluster="
                    + numbers().stream()
                        .map(other -> name(other) + "=" + url(peerPort(other)))
                        .collect(Collectors.joining(","))));
    flags.addAll(more);
    return flags;
  }

  /** The value for {@code etcdctl --endpoints}. */
  String endpoints() {
    return numbers().stream()
        .map(member -> "127.0.0.1:" + clientPort(member))
        .collect(Collectors.joining(","));
  }
}
