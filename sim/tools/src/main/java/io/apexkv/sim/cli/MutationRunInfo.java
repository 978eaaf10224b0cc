package io.apexkv.sim.cli;

import io.apexkv.console.shell.Installation;
import io.apexkv.sim.mutants.Ranges;
import java.util.Locale;

/**
 * The environment and settings of a mutation testing run, so that a reader can reproduce it.
 *
 * @param version the output of {@code apex --version}
 * @param commit the git commit, or {@code unknown}
 * @param java the virtual machine
 * @param machine processors, architecture and operating system
 * @param jobs the number of seeds run in parallel
 * @param ranges the seed ranges
 */
record MutationRunInfo(
    String version, String commit, String java, String machine, int jobs, Ranges ranges) {

  /** Describes the current build and machine. */
  static MutationRunInfo now(String[] version, int jobs, Ranges ranges) {
    return new MutationRunInfo(
        version.length == 0 ? "unknown" : version[0],
        Installation.current().commit(),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
        String.format(
            Locale.ROOT,
            "%d processors, %s, %s",
            Runtime.getRuntime().availableProcessors(),
            System.getProperty("os.arch"),
            System.getProperty("os.name")),
        jobs,
        ranges);
  }
}
