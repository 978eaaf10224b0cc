package io.apexkv.cli.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.cli.launcher.FakeMachine.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ./apex} promises before any Java runs. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("full")
@Tag("long")
class LauncherTest {

  @TempDir private Path directory;
  private FakeMachine machine;

  @BeforeEach
  void setUp() throws Exception {
    machine = new FakeMachine(directory);
  }

  @AfterEach
  void tearDown() {
    machine.switchOff();
  }

  @Test
  void aJdk25IsFoundWhereTheJavaOnThePathIsOlder() throws Exception {
    machine.putOnPath(machine.installJdk("old", "17.0.2"));
    Path jdk = machine.installJdk("usr/lib/jvm/some-25", "25.0.1");
    assertEquals("java: " + jdk.resolve("bin/java"), machine.apex("version").out().getFirst());
  }

  @Test
  void aJdk25OnThePathIsPreferredToOthers() throws Exception {
    Path jdk = machine.installJdk("mine", "25");
    machine.putOnPath(jdk);
    machine.installJdk("usr/lib/jvm/some-25", "25.0.1");
    assertEquals("java: " + jdk.resolve("bin/java"), machine.apex("version").out().getFirst());
  }

  @Test
  void whereThereIsNoJdk25OneLineSaysWhatToInstall() throws Exception {
    machine.putOnPath(machine.installJdk("old", "17.0.2"));
    machine.installJdk("usr/lib/jvm/older", "24.0.1");
    machine.installJdk("opt/ancient", "1.8.0_250");
    Run run = machine.apex("version");
    List<String> lines = run.err();
    assertEquals(69, run.exitCode());
    assertEquals(1, lines.size(), lines::toString);
    assertTrue(lines.getFirst().startsWith("ApexKV needs a JDK 25"), lines::toString);
    assertEquals(0, machine.builds());
  }

  @Test
  void itBuildsOnceAndThenOnlyWhenSomethingChanged() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    finish(machine.apex("version"));
    assertEquals(1, machine.builds());

    Path source = machine.repository.resolve("kernel/src/main/java/Sample.java");
    FakeMachine.write(source, "class Sample { int changed; }");
    finish(machine.apex("version"));
    assertEquals(2, machine.builds(), "after a change");

    Files.delete(source);
    finish(machine.apex("version"));
    assertEquals(3, machine.builds(), "after a deletion");

    FakeMachine.write(machine.repository.resolve("sim/world/pom.xml"), "<project/>");
    finish(machine.apex("version"));
    assertEquals(4, machine.builds(), "after a new module");

    finish(machine.apex("version"));
    assertEquals(4, machine.builds());
  }

  @Test
  void twoAtOnceBuildOnce() throws Exception {
    assumeTrue(machine.hasTool("flock"), "this machine has no flock");
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path gate = machine.root.resolve("gate");
    assertEquals(0, new ProcessBuilder("mkfifo", gate.toString()).start().waitFor());

    Run first = machine.apex("version");
    while (!first.errLine().contains("building: ApexKV kernel")) {
      // the first is inside its build once it says so
    }
    Run second = machine.apex("version");
    assertEquals("another ./apex is building; waiting for it", second.errLine());
    Files.writeString(gate, "open\n");

    finish(first);
    finish(second);
    assertEquals(1, machine.builds());
  }

  @Test
  void aFailedBuildShowsItsErrorsAndRunsNothing() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    FakeMachine.write(machine.root.resolve("broken"), "");
    Run run = machine.apex("version");
    List<String> lines = run.err();
    assertEquals(1, run.exitCode());
    assertTrue(lines.contains("[ERROR] Sample.java:[3,1] no -> [Help 1]"), lines::toString);
    assertFalse(lines.contains("[ERROR] advice on Maven"), lines::toString);
    assertTrue(lines.getLast().contains("apex-build.log"), lines::toString);
    assertEquals(List.of(), run.out());
  }

  @Test
  void itRunsInTheCallersDirectoryAlsoThroughASymbolicLink() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path elsewhere = Files.createDirectories(machine.root.resolve("else where"));
    Path link = Files.createSymbolicLink(elsewhere.resolve("kv"), Path.of("../repo/apex"));
    List<String> lines = machine.start(elsewhere, link, "cli", "-c", "PUT a 'b c'").out();
    assertTrue(lines.contains("in: " + elsewhere), lines::toString);
    assertTrue(lines.contains("word: -Dapex.home=" + machine.repository), lines::toString);
    assertEquals(
        List.of("word: cli", "word: -c", "word: PUT a 'b c'"),
        lines.subList(lines.size() - 3, lines.size()));
  }

  @Test
  void aLinkOfAnyNameToEtcdRunsAsEtcd() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path etcd = Files.createSymbolicLink(machine.root.resolve("etcd"), Path.of("repo/apex"));
    Path link = Files.createSymbolicLink(machine.root.resolve("etcd-3.7"), etcd);
    List<String> lines = machine.start(machine.root, link, "--version").out();
    assertEquals(
        List.of("word: as-etcd", "word: --version"), lines.subList(lines.size() - 2, lines.size()));
  }

  /** A class path has colons between its parts. */
  @Test
  void aPathWithAColonIsRefused() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path release = machine.unpackRelease("a:b");
    Run run = machine.start(machine.root, release, "version");
    assertEquals(64, run.exitCode());
    assertTrue(run.err().getFirst().contains("Move ApexKV to a path without one"));
  }

  @Test
  void shortCommandsStartFastAndLongOnesCompileFully() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    String fast = "word: -XX:TieredStopAtLevel=1";
    assertTrue(machine.apex("status").out().contains(fast));
    assertFalse(machine.apex("node").out().contains(fast));
    List<String> ofSim = machine.apex("sim").out();
    assertFalse(ofSim.contains(fast));
    assertTrue(ofSim.contains("word: -XX:FreqInlineSize=60"));
  }

  @Test
  void anAheadOfTimeCacheIsUsedWhereThereIsOne() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    String option = "word: -XX:AOTCache=" + machine.repository + "/target/app/";
    assertFalse(machine.apex("status").out().contains(option + "commands.aot"));
    FakeMachine.write(machine.repository.resolve("target/app/commands.aot"), "cache");
    FakeMachine.write(machine.repository.resolve("target/app/node.aot"), "cache");
    assertTrue(machine.apex("status").out().contains(option + "commands.aot"));
    assertTrue(machine.apex("node").out().contains(option + "node.aot"));
    FakeMachine.write(machine.repository.resolve("target/app/etcd.aot"), "cache");
    assertTrue(machine.apex("as-etcd").out().contains(option + "etcd.aot"));
    assertTrue(machine.apex("etcd").out().contains(option + "etcd.aot"));
    assertTrue(machine.apex("node", "--etcd-port", "1").out().contains(option + "etcd.aot"));
    assertTrue(machine.apex("node").out().contains("word: -XX:+VerifySharedSpaces"));
    assertTrue(machine.apex("node").out().contains("word: -XX:-AOTAdapterCaching"));
    assertTrue(machine.apex("status").out().contains("word: -XX:-AOTAdapterCaching"));
    assertFalse(machine.apex("sim").out().toString().contains("AOTCache"));
  }

  @Test
  void thereIsNoColourWithoutATerminal() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    List<String> words = machine.apex("status").out();
    assertTrue(words.contains("word: -Dapex.colour=false"), words::toString);
    assertTrue(words.contains("word: -Dapex.errColour=false"), words::toString);
    assertTrue(words.contains("word: -Dapex.errTerminal=false"), words::toString);
  }

  @Test
  void onATerminalThereIsColourUnlessNoColorIsSet() throws Exception {
    assumeThereAreTerminals();
    assertEquals(streams(true, true, true, true), onATerminal("TERM=xterm", ""));
    assertEquals(streams(true, false, true, false), onATerminal("TERM=xterm NO_COLOR=1", ""));
    assertEquals(streams(false, false, false, false), onATerminal("TERM=dumb", ""));
  }

  @Test
  void eachStreamIsATerminalOrNotWhateverTheOtherIs() throws Exception {
    assumeThereAreTerminals();
    assertEquals(streams(true, true, false, false), onATerminal("TERM=xterm", "2>errors"));
    assertEquals(streams(false, false, true, true), onATerminal("TERM=xterm", "| cat"));
    assertEquals(streams(false, false, false, false), onATerminal("TERM=xterm", "2>&1 | cat"));
  }

  private void assumeThereAreTerminals() throws Exception {
    assumeTrue(
        machine.hasTool("script") && System.getProperty("os.name").equals("Linux"),
        "this machine has no way to play a terminal");
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
  }

  /** What Java is told of standard output and standard error. */
  private static List<String> streams(
      boolean terminal, boolean colour, boolean errTerminal, boolean errColour) {
    return List.of(
        "word: -Dapex.terminal=" + terminal,
        "word: -Dapex.colour=" + colour,
        "word: -Dapex.errTerminal=" + errTerminal,
        "word: -Dapex.errColour=" + errColour);
  }

  /** What Java is told of its streams, which are a terminal where they are not redirected. */
  private List<String> onATerminal(String variables, String redirection) throws Exception {
    String apex = machine.repository.resolve("apex").toString();
    String line = String.join(" ", variables, apex, "status", redirection);
    Path script = machine.root.resolve("bin/script");
    return machine.start(machine.root, script, "-qec", line, "/dev/null").out().stream()
        .filter(word -> word.matches("word: -Dapex\\.(terminal|colour|err[A-Z].*)=.*"))
        .toList();
  }

  @Test
  void upIsToldWhatANodesJavaNeeds() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    List<String> words = machine.apex("up").out();
    String node =
        words.stream().filter(word -> word.startsWith("word: -Dapex.nodeOptions=")).findAny().get();
    for (String word : machine.apex("node").out()) {
      boolean option = word.startsWith("word: -X");
      assertTrue(!option || node.contains(word.substring("word: ".length())), word);
    }
    assertTrue(node.contains("-Xmx256m"), node);
  }

  @Test
  void aReleaseRunsItsJarsOnAJreBuildsNothingAndKeepsFilesInTheCurrentDirectory() throws Exception {
    Path jre = machine.installJre("usr/lib/jvm/jre", "25.0.1");
    Path launcher = machine.unpackRelease("opt/apexkv-1");
    Path elsewhere = Files.createDirectories(machine.root.resolve("else where"));
    List<String> lines = machine.start(elsewhere, launcher, "node", "--id", "1").out();
    assertEquals("java: " + jre.resolve("bin/java"), lines.getFirst());
    assertTrue(lines.contains("in: " + elsewhere), lines::toString);
    assertTrue(
        lines.contains("word: " + machine.root.resolve("opt/apexkv-1/lib/apexkv-runtime-1.jar")),
        lines::toString);
    assertFalse(lines.toString().contains("apex.home"), lines::toString);
    assertEquals(
        List.of("word: node", "word: --id", "word: 1"),
        lines.subList(lines.size() - 3, lines.size()));
    assertEquals(0, machine.builds());
  }

  @Test
  void theServersOfAReleaseTrainInTheUsersFolderUnlessTheReleaseHasCaches() throws Exception {
    machine.installJre("usr/lib/jvm/jre", "25.0.1");
    Path launcher = machine.unpackRelease("opt/apexkv");
    Path home = Files.createDirectories(machine.root.resolve("home"));
    Path own = home.resolve(".cache/apexkv/aot/0-java-25.0.1");
    Path shared = machine.root.resolve("opt/apexkv/lib/aot-0-java-25.0.1");
    assertCaches(own, true, machine.start(home, launcher, "as-etcd"));
    assertCaches(own, false, machine.start(home, launcher, "status"));
    assertCaches(shared, true, machine.start(home, launcher, "train"));
    assertCaches(
        home.resolve("apexkv/aot/0-java-25.0.1"),
        true,
        machine.start(Map.of("CACHE_DIRECTORY", home + ":/other"), home, launcher, "node"));
    for (String unusable : List.of(home + "/no/such", "relative")) {
      assertCaches(
          shared, false, machine.start(Map.of("XDG_CACHE_HOME", unusable), home, launcher, "node"));
    }
    assertFalse(Files.exists(home.resolve(".cache")), "the home may be the data directory");
    if (System.getProperty("user.name").equals("root")) { // only root can give a folder away
      Files.setAttribute(Files.createDirectories(own), "unix:uid", 1);
      assertCaches(shared, false, machine.start(home, launcher, "as-etcd"));
      Files.setAttribute(own, "unix:uid", 0);
    }
    FakeMachine.write(shared.resolve("etcd.aot"), "cache");
    assertCaches(shared, false, machine.start(home, launcher, "as-etcd"));
  }

  private static void assertCaches(Path folder, boolean trains, Run run) {
    List<String> words = run.out();
    assertTrue(words.contains("word: -Dapex.nodeCache=" + folder + "/node.aot"), words::toString);
    assertEquals(trains, words.toString().contains("-Dapex.trainingOptions="), words::toString);
  }

  @Test
  void aReleasePrefersItsOwnJava() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path launcher = machine.unpackRelease("opt/apexkv-1");
    Path own = machine.installJre("opt/apexkv-1/runtime", "25.0.1");
    assertEquals(
        "java: " + own.resolve("bin/java"),
        machine.start(machine.root, launcher, "node").out().getFirst());
    assertEquals(
        "java: " + own.resolve("bin/java"),
        machine.start(machine.root, launcher, "mutants").out().getFirst());
  }

  @Test
  void aNewerJdkIsAcceptedAndMayLackTuningOptions() throws Exception {
    for (String version : List.of("25", "26.0.1", "27-ea")) {
      Path jdk = machine.installJdk("usr/lib/jvm/only", version);
      List<String> lines = machine.apex("node").out();
      assertEquals("java: " + jdk.resolve("bin/java"), lines.getFirst());
      assertEquals(!version.equals("25"), lines.contains("word: -XX:+IgnoreUnrecognizedVMOptions"));
    }
  }

  @Test
  void aReleaseIgnoresTheJarsOfTheReleaseThatItWasUnpackedOver() throws Exception {
    machine.installJre("usr/lib/jvm/jre", "25.0.1");
    Path launcher = machine.unpackRelease("opt/apexkv");
    FakeMachine.write(launcher.resolveSibling("lib/apexkv-runtime-0.jar"), "");
    List<String> lines = machine.start(machine.root, launcher, "node").out();
    assertEquals(
        "word: " + launcher.resolveSibling("lib/apexkv-runtime-1.jar"),
        lines.get(lines.indexOf("word: -cp") + 1));
  }

  @Test
  void aBuildAfterAVersionChangeDropsTheOldJars() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    FakeMachine.write(machine.repository.resolve("bench/load/target/lib/library-0.jar"), "");
    FakeMachine.write(machine.repository.resolve("pom.xml"), "<project>newer</project>");
    finish(machine.apex("version"));
    assertTrue(Files.exists(machine.repository.resolve("target/app/library-1.jar")));
    assertFalse(Files.exists(machine.repository.resolve("target/app/library-0.jar")));
  }

  @Test
  void aCheckoutNeedsACompiler() throws Exception {
    machine.installJre("usr/lib/jvm/jre", "25.0.1");
    assertEquals(69, machine.apex("version").exitCode());
  }

  @Test
  void classesInFrontComeFirstWithoutACacheAndAWarningSaysSo() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    FakeMachine.write(machine.repository.resolve("target/app/commands.aot"), "cache");
    FakeMachine.write(machine.repository.resolve("target/app/node.aot"), "cache");
    Path mutant = Files.createDirectories(machine.root.resolve("mutant"));
    Map<String, String> first = Map.of("APEX_CLASSES_FIRST", "mutant");
    for (String command : List.of("node", "up")) {
      Path launcher = machine.repository.resolve("apex");
      Run run = machine.start(first, machine.root, launcher, command);
      List<String> warnings = run.err();
      List<String> words = run.out();
      String classPath = words.get(words.indexOf("word: -cp") + 1);
      assertTrue(classPath.startsWith("word: " + mutant + ":"), classPath);
      assertTrue(classPath.contains("apexkv-bench-0.jar"), classPath);
      assertFalse(words.toString().contains(".aot"), words::toString);
      assertEquals(1, warnings.size(), warnings::toString);
      assertTrue(
          warnings.getFirst().endsWith("ApexKV's own classes: " + mutant), warnings::toString);
    }
  }

  @Test
  void classesInFrontThatAreNotThereAreRefused() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path launcher = machine.repository.resolve("apex");
    Map<String, String> first = Map.of("APEX_CLASSES_FIRST", "mutannt");
    Run run = machine.start(first, machine.root, launcher, "node");
    List<String> lines = run.err();
    assertEquals(64, run.exitCode());
    assertTrue(lines.getFirst().contains("names 'mutannt', which is not there"), lines::toString);
    assertEquals(0, machine.builds());
  }

  @Test
  void aServicesEnvironmentIsEnough() throws Exception {
    Path jdk = machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path env = machine.root.resolve("bin/env");
    String apex = machine.repository.resolve("apex").toString();
    Run run = machine.start(machine.root, env, "-u", "HOME", apex, "version");
    List<String> lines = run.out();
    assertEquals(0, run.exitCode(), () -> run.err().toString());
    assertEquals("java: " + jdk.resolve("bin/java"), lines.getFirst());
    assertTrue(machine.start(Map.of("HOME", ""), machine.root, Path.of(apex)).out().size() > 1);
  }

  /** Each of these once made a launcher fail, print something of its own, or run another Java. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CDPATH=/:.:/tmp",
        "IFS=/e",
        "GREP_OPTIONS=-v",
        "POSIXLY_CORRECT=1",
        "TMPDIR=/nonexistent",
        "COLUMNS=many",
        "BASH_FUNC_cd%%=() { echo elsewhere; }",
        "BASH_FUNC_command%%=() { echo other; }",
        "BASH_FUNC_java%%=() { echo other; }",
        "SHELLOPTS=noclobber:noglob",
        "MAVEN_OPTS=-XX:MaxPermSize=1g",
        "JAVA_TOOL_OPTIONS=-XX:+UseG1GC",
        "_JAVA_OPTIONS=-Xmx16m",
        "JDK_JAVA_OPTIONS=-XX:+UseZGC"
      })
  void whateverTheCallersShellExportsIsOfNoConcern(String export) throws Exception {
    Path jdk = machine.installJdk("usr/lib/jvm/25", "25.0.1");
    String[] variable = export.split("=", 2);
    Path apex = machine.repository.resolve("apex");
    Path elsewhere = Files.createDirectories(machine.root.resolve("else where"));
    Map<String, String> exported = Map.of(variable[0], variable[1]);
    for (String shell : List.of("sh", "bash")) {
      Path program = machine.root.resolve("bin").resolve(shell);
      Run run = machine.start(exported, elsewhere, program, apex.toString(), "node");
      List<String> lines = run.out();
      assertEquals(0, run.exitCode(), () -> run.err().toString());
      assertEquals("java: " + jdk.resolve("bin/java"), lines.getFirst(), shell);
      assertTrue(lines.contains("in: " + elsewhere), lines::toString);
      assertTrue(lines.contains("heard: "), lines::toString);
      assertTrue(lines.contains("word: -Dapex.home=" + machine.repository), lines::toString);
      assertEquals("word: node", lines.getLast());
    }
    assertEquals(1, machine.builds());
  }

  @Test
  void javaRunsInALocaleThatKeepsArgumentsAndNamesOfFiles() throws Exception {
    assumeTrue(machine.hasTool("locale"), "this machine does not tell its locales");
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path apex = machine.repository.resolve("apex");
    for (String locale : List.of("C", "POSIX", "xx_YY", "")) {
      List<String> lines = machine.start(Map.of("LC_ALL", locale), machine.root, apex, "cli").out();
      assertTrue(lines.stream().anyMatch(line -> line.matches("locale: .*UTF-8")), lines::toString);
      assertTrue(lines.contains("word: -Dapex.unicode=false"), lines::toString);
    }
    assertTrue(
        machine
            .start(Map.of("LANG", "en_US.UTF-8"), machine.root, apex, "cli")
            .out()
            .contains("word: -Dapex.unicode=true"));
  }

  @Test
  void closedStreamsAreOpenForJava() throws Exception {
    Path jdk = machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    FakeMachine.writeScript(
        jdk.resolve("bin/java"), "#!/bin/sh\nif : 3<&0 && : 3>&1 && : 3>&2; then exit 7; fi\n");
    String line = machine.repository.resolve("apex") + " node <&- >&- 2>&-";
    Path shell = machine.root.resolve("bin/sh");
    assertEquals(7, machine.start(machine.root, shell, "-c", line).exitCode());
  }

  @Test
  void linesToPasteFindThisLauncher() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    Path apex = machine.repository.resolve("apex");
    assertTrue(
        machine.start(machine.repository, apex).out().contains("word: -Dapex.program=./apex"));
    assertTrue(machine.apex("version").out().contains("word: -Dapex.program=" + apex));
    Files.createSymbolicLink(machine.root.resolve("-dash"), machine.repository);
    List<String> lines = machine.start(machine.root, Path.of("-dash/apex"), "up").out();
    assertTrue(
        lines.contains("word: -Dapex.program=" + machine.root + "/-dash/apex"), lines::toString);
  }

  @Test
  void aCheckoutThatWasOnlyCopiedIsNotBuiltAgain() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    Path source = machine.repository.resolve("kernel/src/main/java/Sample.java");
    byte[] content = Files.readAllBytes(source);
    Files.delete(source);
    Files.write(source, content);
    finish(machine.apex("version"));
    assertEquals(1, machine.builds());
  }

  /** What was half written would count as up to date, since it is newer than its sources. */
  @Test
  void afterABuildThatWasKilledNothingOfItIsTrusted() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    Path gate = machine.root.resolve("gate");
    assertEquals(0, new ProcessBuilder("mkfifo", gate.toString()).start().waitFor());
    Run killed = machine.apex("version");
    while (!killed.errLine().contains("building: ApexKV kernel")) {
      // then it is in the midst of it
    }
    Path half = machine.repository.resolve("kernel/target/classes/Half.class");
    FakeMachine.write(half, "ha");
    FakeMachine.write(machine.repository.resolve("bench/load/target/lib/half.jar"), "ha");
    machine.switchOff();
    killed.process().waitFor();
    Files.delete(gate);

    finish(machine.apex("version"));
    assertEquals(2, machine.builds());
    assertFalse(Files.exists(half));
    assertFalse(Files.exists(machine.repository.resolve("target/app/half.jar")));
    assertTrue(machine.asked().contains("-U"), "what could not be had is asked for again");
  }

  @Test
  void aDamagedDownloadIsReplacedAndTheBuildGoesOn() throws Exception {
    machine.damageDownload(machine.installJdk("usr/lib/jvm/25", "25.0.1"));
    finish(machine.apex("version"));
    assertEquals(2, machine.builds());
  }

  @Test
  void aMistakeInTheSourcesIsNotBlamedOnDownloads() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    FakeMachine.write(machine.root.resolve("broken"), "");
    FakeMachine.write(machine.repository.resolve("kernel/pom.xml"), "<project/>");
    assertEquals(1, machine.apex("version").exitCode());
    assertEquals(2, machine.builds());
    assertFalse(Files.exists(machine.repository.resolve("target/apex-build.began")));
  }

  @Test
  void ofTheCallersOptionsForMavenOnlyPropertiesCount() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    String options = "-Dhttp.proxyHost=proxy -XX:MaxPermSize=1g -XX:+UseG1GC";
    Path apex = machine.repository.resolve("apex");
    finish(machine.start(Map.of("MAVEN_OPTS", options), machine.root, apex, "version"));
    assertTrue(machine.asked().contains("-Dhttp.proxyHost=proxy"));
    assertFalse(machine.asked().contains("-XX:MaxPermSize=1g"));
    assertFalse(machine.asked().contains("-XX:+UseG1GC"));
  }

  @Test
  void aBuildGoesOnWithoutACacheIfTrainingHangs() throws Exception {
    Path jdk = machine.installJdk("usr/lib/jvm/25", "25.0.1");
    machine.makeTrainingHang(jdk);
    Run run = machine.apex("version");
    assertTrue(run.out().contains("word: version"));
    assertEquals(0, run.exitCode());
    long hung = machine.hungTrainings(jdk);
    assertTrue(hung > 0);
    finish(machine.apex("version"));
    assertEquals(hung, machine.hungTrainings(jdk), "it is tried once");
  }

  @Test
  void aTrainingThatWasInterruptedIsMadeUpFor() throws Exception {
    machine.installJdk("usr/lib/jvm/25", "25.0.1");
    finish(machine.apex("version"));
    Path trained = machine.repository.resolve("target/app/.trained");
    Files.delete(trained);
    finish(machine.apex("version"));
    assertTrue(Files.exists(trained));
    assertEquals(1, machine.builds());
  }

  private static void finish(Run run) throws Exception {
    List<String> lines = run.err();
    assertEquals(0, run.exitCode(), lines::toString);
  }
}
