package io.apexkv.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** {@code apex bench groups}: what many partitions cost. */
@Command(
    name = "groups",
    description = {
      "Measures PUTs and a restart with many groups against one group, and the CPU time of 1,000"
          + " idle groups.",
      "It starts its own nodes and removes them afterwards."
    },
    footer = {"  ./apex bench groups", "  ./apex bench groups --rounds 5 --json"})
final class GroupsBenchCommand extends FigureCommand {

  @Override
  void measure(Path place, Consumer<String> said) throws IOException, InterruptedException {
    GroupFigures groups = new GroupFigures(place, rounds, said);
    try (TimedCluster one = groups.warm(1)) {
      try (TimedCluster many = groups.warm(16)) {
        figures.add(groups.puts(one, many, 16, 0.95));
      }
      try (TimedCluster many = groups.warm(64)) {
        figures.add(groups.puts(one, many, 64, 0.85));
        figures.add(groups.restart(one, many, 64));
      }
    }
    figures.add(groups.idle());
  }
}
