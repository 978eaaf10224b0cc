package io.apexkv.bench.rivals;

import io.apexkv.bench.load.ApexWire;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Wire;
import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A Raft library for Java as three JVMs of the module {@code bench/rivals}, which speak ApexKV's
 * own protocol before it.
 */
final class LibraryRival extends ReplicatedRival {

  private static final String LEADER = "LEADER ";

  private final String main;

  private LibraryRival(String name, String main, Path parent) throws IOException {
    super(parent, name);
    this.main = main;
  }

  @Override
  List<String> command(int node) {
    return java(
        main,
        Integer.toString(node + 1),
        clientPorts.get(node).toString(),
        programs.directory().resolve("node-" + (node + 1)).toString(),
        peerPorts.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  /** The command that runs a class of that module. */
  static List<String> java(String main, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Subprocess.JAVA,
                "-XX:+UseSerialGC",
                "-Xms512m",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                modules().resolve("classes") + ":" + modules().resolve("lib") + "/*",
                main));
    command.addAll(List.of(arguments));
    return command;
  }

  /** What to build; null if it is built. */
  static @Nullable String missingBuild() {
    return Files.isDirectory(modules().resolve("lib"))
        ? null
        : "bench/rivals/target (in a source checkout: ./mvnw -f bench/rivals/pom.xml -Dfast"
            + " package)";
  }

  private static Path modules() {
    return Installation.workspace().resolve("bench", "rivals", "target").toAbsolutePath();
  }

  /** The last node that said that it leads. The programs count from 1. */
  @Override
  int findLeader() throws IOException {
    int said = 0;
    for (String line : Files.readAllLines(programs.log())) {
      said = line.startsWith(LEADER) ? Integer.parseInt(line.substring(LEADER.length())) : said;
    }
    return said - 1;
  }

  @Override
  public boolean needsJitWarmUp() {
    return true;
  }

  @Override
  public Wire wire(Load load) {
    return new ApexWire(load, false, false);
  }

  /** A library whose nodes run this main class. */
  static Rival.Kind kind(String name, String main, String setting) {
    return new Rival.Kind(
        name,
        setting,
        Kind.CONSENSUS,
        missingBuild(),
        directory -> new LibraryRival(name, main, directory).started());
  }
}
