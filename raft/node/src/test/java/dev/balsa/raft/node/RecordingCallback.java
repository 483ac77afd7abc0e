package dev.balsa.raft.node;

import java.util.List;

/** Records the results and failures of proposals. */
record RecordingCallback(RequestSource source, List<Object> outcomes)
    implements ProposalCallback<Integer> {

  @Override
  public void done(Integer result) {
    outcomes.add(result);
  }

  @Override
  public void onFailure(Failure failure) {
    outcomes.add(failure);
  }
}
