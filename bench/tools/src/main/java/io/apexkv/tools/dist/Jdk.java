package io.apexkv.tools.dist;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** A JDK, as its file "release" describes it. A release's Java runtime is made from one. */
record Jdk(Path home, String version, String system, String processor) {

  /**
   * The modules that jdeps finds in the jars, and those that are loaded by name: jdk.compiler for
   * mutants, jdk.zipfs for reading jars, and jdk.unsupported for O_DIRECT. ReleaseArchiveTest runs
   * every command on them.
   */
  private static final String MODULES =
      "java.desktop,java.instrument,java.logging,java.naming,java.sql,java.xml,jdk.attach,"
          + "jdk.compiler,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs";

  /**
   * Reads the description.
   *
   * @throws UserMistake if the folder is not a JDK 25 or newer
   */
  static Jdk at(Path home) throws IOException {
    Properties release = new Properties();
    if (Files.exists(home.resolve("release"))) {
      try (Reader reader = Files.newBufferedReader(home.resolve("release"))) {
        release.load(reader);
      }
    }
    String version = value(release, "JAVA_VERSION");
    if (!version.matches("(2[5-9]|[3-9]\\d)([.-].*)?")) {
      throw new UserMistake(
          "'"
              + home
              + "' is not a JDK 25 or newer: its file 'release' is missing, or has an older"
              + " version.",
          "Give --jdk the folder of an unpacked JDK 25.");
    }
    return new Jdk(home, version, value(release, "OS_NAME"), value(release, "OS_ARCH"));
  }

  private static String value(Properties release, String name) {
    return release.getProperty(name, "").replace("\"", "");
  }

  boolean isFor(ReleasePlatform platform) {
    return platform.runs(system, processor);
  }

  /**
   * Makes a runtime with jlink. A JDK without the folder jmods, such as Temurin, can only be linked
   * by its own jlink.
   *
   * @param running the JDK of this process
   * @param output must not exist
   * @throws UserMistake if jlink fails
   */
  void link(Jdk running, Path output) throws IOException {
    Path jmods = home.resolve("jmods");
    boolean hasJmods = Files.isDirectory(jmods);
    if (!hasJmods && !processor.equals(running.processor)) {
      throw new UserMistake(
          "'" + home + "' is a JDK for another processor, and has no folder jmods.",
          "Unpack its jmods there; its maker may offer them as a separate download.");
    }
    List<String> command = new ArrayList<>();
    command.add((hasJmods ? running.home : home).resolve("bin/jlink").toString());
    command.addAll(hasJmods ? List.of("--module-path", jmods.toString()) : List.of());
    command.addAll(List.of("-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("--add-modules", MODULES, "--compress", "zip-6"));
    if (processor.equals(running.processor)) { // the new runtime itself writes that archive
      command.add("--generate-cds-archive");
    }
    command.addAll(List.of("--no-header-files", "--no-man-pages"));
    command.addAll(
        List.of("--exclude-files", "**.debuginfo,**/ct.sym", "--output", output.toString()));
    Subprocess jlink = Subprocess.run(command);
    if (!jlink.succeeded()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "jlink can't make a runtime from '" + home + "': " + jlink.output(),
          "Give another JDK 25 with --jdk.");
    }
    // The other archives are for object layouts that ApexKV does not use.
    for (String unused : List.of("_nocoops", "_coh", "_nocoops_coh")) {
      Files.deleteIfExists(output.resolve("lib/server/classes" + unused + ".jsa"));
    }
  }
}
