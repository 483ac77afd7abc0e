package dev.balsa.server.client;

import dev.balsa.server.interop.ClientTarget;
import dev.balsa.server.interop.Subjects;

/** The kinds of servers for the tests of the client. */
enum Server {
  /** One member of Balsa. */
  BALSA,
  /** One member of Debian's etcd. */
  ETCD,
  /** Three members of Balsa, of which the client knows all. */
  THREE;

  /** Starts one. */
  ClientTarget start() {
    return switch (this) {
      case BALSA -> Subjects.newest();
      case ETCD -> Subjects.etcd();
      case THREE -> ThreeServers.start();
    };
  }
}
