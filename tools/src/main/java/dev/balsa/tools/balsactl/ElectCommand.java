package dev.balsa.tools.balsactl;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.Observation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "elect",
    description =
        "Campaigns in an election with a proposal, prints the key once elected, and stays"
            + " leader until stopped. With --listen, prints each leader instead.")
final class ElectCommand extends CtlCommand {

  @Parameters(
      paramLabel = "ELECTION [PROPOSAL]",
      hideParamSyntax = true,
      description = "The election's name, and the proposal.")
  private List<String> arguments;

  @Option(
      names = {"-l", "--listen"},
      description = "Observe the election.")
  private boolean listen;

  @Override
  public Integer call() {
    List<String> words = orEmpty(arguments);
    if (words.isEmpty() || words.size() > 2) {
      throw new UserError(
          UserError.BAD_ARGS,
          "elect takes one election name argument and an optional proposal argument");
    }
    if (words.size() == 1 && !listen) {
      throw new UserError(UserError.BAD_ARGS, "no proposal argument but -l not set");
    }
    if (words.size() == 2 && listen) {
      throw new UserError(UserError.BAD_ARGS, "proposal given but -l is set");
    }
    return listen ? observe(words.get(0)) : campaign(words.get(0), words.get(1));
  }

  private int observe(String election) {
    try (Observation observation =
        client()
            .elections()
            .observe(
                election,
                leader ->
                    terminal()
                        .runListener(() -> leader.ifPresent(kv -> printHolder(asResponse(kv)))))) {
      CompletableFuture.anyOf(
              observation.ended(), terminal().interrupted(), terminal().outputClosed())
          .join();
      return 0;
    }
  }

  private int campaign(String election, String proposal) {
    try (Lease lease = client().leases().grant(SESSION_TTL).await()) {
      Leadership leadership =
          awaitUnlessInterrupted(client().elections().campaign(election, lease, proposal));
      printHolder(
          read(
              KVGrpc.getRangeMethod(),
              RangeRequest.newBuilder().setKey(leadership.key().toByteString()).build()));
      if (holdUntilLost(leadership.lost())) {
        throw new UserError(UserError.FAILED, "elect: session expired");
      }
      return 0;
    }
  }

  private static RangeResponse asResponse(KeyValue seen) {
    return RangeResponse.newBuilder().addKvs(WatchPrinter.message(seen)).setCount(1).build();
  }
}
