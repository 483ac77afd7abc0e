package dev.balsa.programs.cluster;

import java.io.IOException;

/** The ways in which a cluster loses one member for a while. */
public enum MemberFault {
  /** {@code kill -9}, which closes the member's connections. */
  KILL,
  /** SIGSTOP, which closes none. */
  FREEZE,
  /** The traffic with its peers stops silently, while clients still reach it. */
  ISOLATE;

  public void begin(LiveCluster cluster, int member) throws IOException, InterruptedException {
    switch (this) {
      case KILL -> cluster.process(member).kill();
      case FREEZE -> cluster.process(member).pause();
      case ISOLATE -> {
        cluster.links().mute(member);
        cluster.links().dropInbound(member);
      }
    }
  }

  /** Ends the fault; the member may still have to catch up. */
  public void end(LiveCluster cluster, int member) throws IOException, InterruptedException {
    switch (this) {
      case KILL -> cluster.process(member).start();
      case FREEZE -> cluster.process(member).resume();
      case ISOLATE -> cluster.links().heal();
    }
  }
}
