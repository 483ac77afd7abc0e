package dev.balsa.tools.bench.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Creates the calls of a load. */
@FunctionalInterface
public interface CallMaker {
  /**
   * Creates one request slot.
   *
   * @param keys the keys of its connection
   * @param number the slot's number among all
   */
  Call make(NumberedKeys keys, int number);

  static CallMaker puts(LoadPlan plan) {
    return (keys, number) -> new PutCall(keys, plan.valueBytes());
  }

  /** Puts with incompressible values. */
  static CallMaker randomPuts(LoadPlan plan) {
    return (keys, number) ->
        new PutCall(keys, plan.valueBytes(), new RandomBytes(plan.valueBytes(), number));
  }

  /**
   * Reads.
   *
   * @param width number of neighbouring keys per read
   */
  static CallMaker reads(LoadPlan plan, long width, boolean serializable) {
    int minResponseBytes = minResponseBytes(plan, width);
    return (keys, number) ->
        new RangeCall(keys, width, plan.keys(), serializable, minResponseBytes);
  }

  /**
   * Linearizable reads of ranges that do not overlap. The plan's number of keys is the number of
   * ranges, so a plan that uses each key once reads each value once.
   */
  static CallMaker disjointReads(LoadPlan plan, int width) {
    return (keys, number) ->
        RangeCall.disjoint(keys, width, plan.keys(), width * plan.valueBytes());
  }

  /** Reads of single keys at an old revision. */
  static CallMaker readsAt(LoadPlan plan, long revision) {
    return (keys, number) -> RangeCall.at(keys, plan.keys(), revision, plan.valueBytes());
  }

  private static int minResponseBytes(LoadPlan plan, long width) {
    return (int) Math.min(Integer.MAX_VALUE, Math.min(width, plan.keys()) * plan.valueBytes());
  }

  /**
   * Linearizable reads of a page: the first keys of a range that extends to the last key.
   *
   * @param limit keys per page
   */
  static CallMaker pages(LoadPlan plan, long limit) {
    int minResponseBytes = minResponseBytes(plan, limit);
    return (keys, number) -> RangeCall.pages(keys, limit, plan.keys(), 0, minResponseBytes);
  }

  /** The same pages at an old revision. */
  static CallMaker pagesAt(LoadPlan plan, long limit, long revision) {
    int minResponseBytes = minResponseBytes(plan, limit);
    return (keys, number) -> RangeCall.pages(keys, limit, plan.keys(), revision, minResponseBytes);
  }

  /** The same pages as streamed ranges. */
  static CallMaker streams(LoadPlan plan, long limit) {
    return (keys, number) -> RangeCall.streams(keys, limit, plan.keys());
  }

  /** Puts with incompressible values of several sizes in turn. */
  static CallMaker randomPuts(int... valueBytes) {
    return (keys, number) -> {
      Stream<SingleCall> kinds =
          Arrays.stream(valueBytes)
              .mapToObj(length -> new PutCall(keys, length, new RandomBytes(length, number)));
      return new CallsInTurn(kinds.toList(), number);
    };
  }

  /** Compare-and-update; each slot has its own key. */
  static CallMaker updates(LoadPlan plan) {
    return (keys, number) -> new UpdateCall(keys.key(number), plan.valueBytes());
  }

  /** A mix with this number of linearizable reads per put. */
  static CallMaker mixed(LoadPlan plan, int readsPerWrite) {
    return (keys, number) -> {
      SingleCall get = new RangeCall(keys, 1, plan.keys(), false, plan.valueBytes());
      List<SingleCall> kinds = new ArrayList<>(Collections.nCopies(readsPerWrite, get));
      kinds.add(new PutCall(keys, plan.valueBytes()));
      return new CallsInTurn(kinds, number);
    };
  }

  static CallMaker grants(long ttlSeconds) {
    return (keys, number) -> new GrantCall(ttlSeconds);
  }

  /** Keepalives; each slot has its own lease and stream. */
  static CallMaker keepAlives(long ttlSeconds) {
    return (keys, number) -> new KeepAliveCall(ttlSeconds);
  }

  /** Echoes, against {@link EchoServer}. */
  static CallMaker echoes(LoadPlan plan) {
    byte[] request = new byte[plan.valueBytes()];
    return (keys, number) ->
        new SingleCall(EchoServer.PATH, request.length) {
          @Override
          byte[] request() {
            return request;
          }
        };
  }
}
