package io.apexkv.sim.cli;

import io.apexkv.console.shell.Installation;
import io.apexkv.sim.mutants.Ranges;
import java.util.Locale;

/**
 * How a kill matrix was made, so that a reader can repeat it.
 *
 * @param version of ApexKV, as {@code apex --version} says
 * @param commit of its sources, or {@code unknown}
 * @param java the virtual machine
 * @param machine processors, architecture and system
 * @param jobs seeds that ran at a time
 * @param ranges of seeds
 */
record KillRun(
    String version, String commit, String java, String machine, int jobs, Ranges ranges) {

  /** Here and now. */
  static KillRun now(String[] version, int jobs, Ranges ranges) {
    return new KillRun(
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
