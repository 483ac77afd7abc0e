package dev.balsa.tools.bench;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadPlan;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands for a single kind of request. */
final class Loads {
  private Loads() {}

  @Command(name = "put", description = "Puts keys of which each value says when it was due.")
  static class PutCommand extends LoadCommand {
    @Option(names = "--random-values", description = "Values that no compression makes smaller.")
    private boolean randomValues;

    @Override
    Load load(LoadPlan plan) {
      return new Load("put", maker(plan));
    }

    final CallMaker maker(LoadPlan plan) {
      return randomValues ? CallMaker.randomPuts(plan) : CallMaker.puts(plan);
    }
  }

  @Command(
      name = "fill",
      description = "Puts every key once, in turn, and ends: for the reads that follow.")
  static final class FillCommand extends PutCommand {
    @Option(
        names = "--versions",
        paramLabel = "N",
        defaultValue = "1",
        description = "Puts all of them so often, for reads beside a history.")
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
    @Option(names = "--serializable", description = "Read what this member has, without asking.")
    private boolean serializable;

    @Option(
        names = "--width",
        paramLabel = "N",
        defaultValue = "1",
        description = "How many neighbouring keys a request reads; ${DEFAULT-VALUE}.")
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
        description = "How many reads follow a put; ${DEFAULT-VALUE} unless said otherwise.")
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
        description = "For how many seconds; ${DEFAULT-VALUE} unless said otherwise.")
    long ttlSeconds;
  }

  @Command(name = "lease-grant", description = "Grants leases, which run out by themselves.")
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
