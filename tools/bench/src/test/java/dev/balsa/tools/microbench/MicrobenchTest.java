package dev.balsa.tools.microbench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** The benchmarks run without errors; {@code tools/bin/microbench} measures their speed. */
class MicrobenchTest {

  @Test
  @Tag("extended")
  void everyBenchmarkRuns() throws RunnerException {
    Options once =
        new OptionsBuilder()
            .forks(0)
            .warmupIterations(0)
            .measurementIterations(1)
            .measurementTime(TimeValue.milliseconds(10))
            .param("keys", "500")
            .param("ranges", "1000")
            .param("bytes", "128")
            .addProfiler(CpuTimeProfiler.class)
            .shouldFailOnError(true)
            .verbosity(VerboseMode.SILENT)
            .jvmArgs()
            .build();
    Collection<RunResult> results = new Runner(once).run();

    Set<String> ran = new TreeSet<>();
    for (RunResult result : results) {
      String name = result.getParams().getBenchmark();
      ran.add(name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1));
      assertTrue(result.getPrimaryResult().getScore() > 0, name);
    }
    assertEquals(
        Set.of(
            "AuditBenchmark.log",
            "AuditBenchmark.sum",
            "EventMatchBenchmark.match",
            "InProcessBenchmark.getBalsa",
            "InProcessBenchmark.getBalsaBounded",
            "InProcessBenchmark.getBalsaSerializable",
            "InProcessBenchmark.getRocks",
            "InProcessBenchmark.putBalsa",
            "InProcessBenchmark.putRocks",
            "IndexBenchmark.insert",
            "IndexBenchmark.lookup",
            "IndexBenchmark.update",
            "ResponseEncodeBenchmark.encode",
            "WalEncodeBenchmark.encode"),
        ran);
  }
}
