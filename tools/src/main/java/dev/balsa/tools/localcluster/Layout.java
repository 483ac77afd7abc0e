package dev.balsa.tools.localcluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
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
 * @param members the number of members, those added later included
 * @param voters the number of members at the first start, which is how many vote
 * @param joins whether the members find each other with {@code --balsa-join}
 * @param port client port of the first member
 * @param data parent of the members' data directories
 */
record Layout(int members, int voters, boolean joins, int port, Path data) {
  /** Shorter than the default, so that a user sees the cluster heal. */
  private static final String VOTER_TIMEOUT = "10s";

  private static final int PORT_STRIDE = 10_000;
  private static final int MAX_PORT = 65_535;

  /** A new cluster that manages its own membership. */
  Layout(int members, int port, Path data) {
    this(members, members, true, port, data);
  }

  Layout withMembers(int count) {
    return new Layout(count, voters, joins, port, data);
  }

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

  /** The flags of a member. */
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
                "--initial-cluster-token=local-cluster"));
    if (joins) {
      flags.add("--balsa-join=" + all(other -> "127.0.0.1:" + peerPort(other)));
      flags.add("--balsa-voters=" + voters);
      flags.add("--balsa-voter-timeout=" + VOTER_TIMEOUT);
    } else {
      flags.add("--initial-cluster=" + all(other -> name(other) + "=" + url(peerPort(other))));
    }
    flags.addAll(more);
    return flags;
  }

  /** The value for {@code etcdctl --endpoints}. */
  String endpoints() {
    return all(member -> "127.0.0.1:" + clientPort(member));
  }

  private String all(Function<Integer, String> text) {
    return numbers().stream().map(text).collect(Collectors.joining(","));
  }

  /** Says which port of a member is in use; null if both are free. */
  String portInUse(int member) {
    for (int needed : new int[] {clientPort(member), peerPort(member)}) {
      if (!isFree(needed)) {
        return "port %d, which %s needs, is in use: stop the process that listens on it, or choose"
                .formatted(needed, name(member))
            + " other ports with --port";
      }
    }
    return null;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true); // connections in TIME_WAIT do not block the port
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
