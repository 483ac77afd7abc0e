package dev.balsa.tools.bench;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadPlan;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands for a single kind of request. */
final class Loads {
  private Loads() {}

  @Command(name = "put", description = "Puts keys; each value contains its scheduled send time.")
  static class PutCommand extends LoadCommand {
    @Option(names = "--random-values", description = "Use incompressible values.")
    private boolean randomValues;

    @Override
    Load load(LoadPlan plan) {
      return new Load("put", maker(plan));
    }

    final CallMaker maker(LoadPlan plan) {
      return randomValues ? CallMaker.randomPuts(plan) : CallMaker.puts(plan);
    }
  }

  @Command(name = "fill", description = "Puts every key once and exits, to prepare for reads.")
  static final class FillCommand extends PutCommand {
    @Option(
        names = "--versions",
        paramLabel = "N",
        defaultValue = "1",
        description = "Put every key this many times, to build up a history.")
    private long versions;

    @Override
    Load load(LoadPlan plan) {
      return new Load("fill", maker(plan));
    }

    @Override
    LoadPlan plan(LoadOptions given) {
      return given.eachKey(versions);
    }
  }

  @Command(name = "range", description = "Reads keys, which \"fill\" must have put.")
  static final class RangeCommand extends LoadCommand {
    @Option(
        names = "--serializable",
        description = "Use serializable reads, which the member serves locally.")
    private boolean serializable;

    @Option(
        names = "--width",
        paramLabel = "N",
        defaultValue = "1",
        description = "Number of adjacent keys per request (default: ${DEFAULT-VALUE}).")
    private long width;

    @Option(
        names = "--revision",
        paramLabel = "N",
        description = "Read single keys as they were at this revision.")
    private long revision;

    @Override
    Load load(LoadPlan plan) {
      String kind = serializable ? "serializable" : "linearizable";
      return new Load(
          width == 1 ? "get, " + kind : "list of " + width + ", " + kind,
          revision > 0
              ? CallMaker.readsAt(plan, revision)
              : CallMaker.reads(plan, width, serializable));
    }
  }

  @Command(
      name = "txn",
      description =
          "Compare and update: if the key is at the revision last seen, put it; else read it. "
              + "Every request in flight has a key of its own, so all of them succeed.")
  static final class TxnCommand extends LoadCommand {
    @Override
    Load load(LoadPlan plan) {
      return new Load("update txn", CallMaker.updates(plan));
    }
  }

  @Command(name = "mixed", description = "Linearizable reads with a put now and then.")
  static final class MixedCommand extends LoadCommand {
    @Option(
        names = "--reads-per-write",
        paramLabel = "N",
        defaultValue = "3",
        description = "Reads per put (default: ${DEFAULT-VALUE}).")
    private int readsPerWrite;

    @Override
    Load load(LoadPlan plan) {
      return new Load("mixed " + readsPerWrite + ":1", CallMaker.mixed(plan, readsPerWrite));
    }
  }

  abstract static class LeaseCommand extends LoadCommand {
    @Option(
        names = "--ttl",
        paramLabel = "S",
        defaultValue = "600",
        description = "Lease TTL in seconds (default: ${DEFAULT-VALUE}).")
    long ttlSeconds;
  }

  @Command(name = "lease-grant", description = "Grants leases and lets them expire.")
  static final class GrantCommand extends LeaseCommand {
    @Override
    Load load(LoadPlan plan) {
      return new Load("lease grant", CallMaker.grants(ttlSeconds));
    }
  }

  @Command(
      name = "lease-keepalive",
      description = "Keeps leases alive: every request in flight has a lease and a stream.")
  static final class KeepAliveCommand extends LeaseCommand {
    @Override
    Load load(LoadPlan plan) {
      return new Load("lease keepalive", CallMaker.keepAlives(ttlSeconds));
    }
  }

  @Command(
      name = "echo",
      description =
          "Sends bytes to \"bench echo-server\", which sends them back: how many requests a "
              + "second this generator and gRPC alone can do on this machine.")
  static final class EchoCommand extends LoadCommand {
    @Override
    Load load(LoadPlan plan) {
      return new Load("echo", CallMaker.echoes(plan));
    }
  }
}
