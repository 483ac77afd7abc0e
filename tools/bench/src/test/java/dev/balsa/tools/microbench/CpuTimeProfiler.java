package dev.balsa.tools.microbench;

import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;
import org.openjdk.jmh.runner.IterationType;

/** Reports the CPU time of the whole process for each operation, background threads included. */
public final class CpuTimeProfiler implements InternalProfiler {

  private final DoubleSummaryStatistics measured = new DoubleSummaryStatistics();
  private long startNanos;

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  @Override
  public String getDescription() {
    return "CPU time of the process for each operation";
  }

  @Override
  public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
    startNanos = cpuNanos();
  }

  @Override
  public Collection<ScalarResult> afterIteration(
      BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
    double each = (double) (cpuNanos() - startNanos) / result.getMetadata().getAllOps();
    if (iteration.getType() == IterationType.MEASUREMENT) {
      if (measured.getCount() > 0 && measured.getCount() == iteration.getCount() - 1) {
        each = measured.getAverage(); // the last iteration includes the benchmark's teardown
      }
      measured.accept(each);
    }
    return List.of(new ScalarResult("cpu", each, "ns/op", AggregationPolicy.AVG));
  }
}
