package io.apexkv.tools.dist;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.command.Version;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The archive is read by the machine's own tar. */
class DistCommandTest {

  @TempDir private Path directory;
  private Path repository;
  private Path java;
  private final StringWriter out = new StringWriter();

  @BeforeEach
  void setUp() throws IOException {
    repository = makeRepository("repository", List.of("apexkv-kernel-1.jar", "library-2.jar"));
    java = makeJdk("Darwin", "aarch64");
  }

  /** Its jlink writes its arguments into the runtime. .ci/release uses a real one. */
  private Path makeJdk(String system, String processor) throws IOException {
    Path home = directory.resolve("repository").resolve(system + "-" + processor);
    Path jlink = Files.createDirectories(home.resolve("bin")).resolve("jlink");
    Files.writeString(
        home.resolve("release"),
        "JAVA_VERSION=\"25.0.1\"\nOS_NAME=\"%s\"\nOS_ARCH=\"%s\"\n".formatted(system, processor));
    Files.writeString(
        jlink,
        "#!/bin/sh\nfor last; do :; done\nmkdir -p $last/bin\necho \"$0 $*\" >$last/bin/java\n");
    assertTrue(jlink.toFile().setExecutable(true));
    return home;
  }

  private List<String> archives() throws IOException {
    try (Stream<Path> files = Files.list(repository.resolve("target"))) {
      return files
          .map(file -> file.getFileName().toString().replace(Version.ofProject(), "V"))
          .filter(name -> !name.equals("app"))
          .sorted()
          .toList();
    }
  }

  @Test
  void aPlatformWithoutAJdkGetsAnArchiveThatSaysItNeedsJava() throws Exception {
    java = makeJdk("Linux", "x86_64");
    assertEquals(0, run(repository));
    assertEquals(
        List.of("apexkv-V-linux-arm64-needs-java.tar.gz", "apexkv-V-linux-x86_64.tar.gz"),
        archives().stream().filter(name -> name.endsWith(".tar.gz")).toList());
    assertEquals(2 + 3 + 1, archives().size(), "archives, packages and notices");
    assertTrue(out.toString().contains("java     25.0.1 for linux-x86_64, included"), "" + out);
    assertTrue(out.toString().contains("java     none, so it needs a Java 25"), "" + out);
  }

  @Test
  void theRuntimeOfAnotherProcessorIsLinkedHereFromItsJmods() throws Exception {
    java = makeJdk("Linux", "x86_64");
    Path arm = makeJdk("Linux", "aarch64");
    Path archive = directory.resolve("arm.tar.gz");
    String[] arguments = {"--jdk", arm.toString(), "--output", archive.toString()};
    assertTrue(refusal(arguments).contains("has no folder jmods"));

    Path jmods = Files.createDirectory(arm.resolve("jmods"));
    assertEquals(0, run(repository, arguments));
    Path linked = unpack(archive).resolve("runtime/bin/java");
    assertTrue(Files.isExecutable(linked));
    assertTrue(Files.readString(linked).startsWith(java + "/bin/jlink --module-path " + jmods));
    assertEquals(List.of(), archives());
  }

  @Test
  void thePackagesAloneGoToAFolderThatExists() throws Exception {
    Path folder = directory.resolve("packages");
    assertTrue(refusal("--packages", folder.toString()).contains("expected a folder that exists"));

    assertEquals(0, run(repository, "--packages", Files.createDirectory(folder).toString()));
    assertEquals(List.of(), archives());
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(
          List.of(Notices.FILE, "apexkv-V-py3-none-any.whl", "apexkv-V.crate", "apexkv-V.tgz"),
          files
              .map(file -> file.getFileName().toString().replaceFirst("\\d+\\.\\d+\\.\\d+", "V"))
              .sorted()
              .toList());
    }
    ClientPackage npm = ClientPackage.all(repository).get(1);
    Path unpacked = unpack(folder.resolve(npm.name()));
    assertEquals("js/src/a.js", Files.readString(unpacked.resolve("src/a.js")));
    assertFalse(Files.exists(unpacked.resolve("src/a.js~")));
    assertFalse(Files.exists(unpacked.resolve("test")));
  }

  @Test
  void aManifestThatCannotBeReadIsNamed() {
    PackageManifest manifest =
        new PackageManifest(Path.of("Cargo.toml"), "rust-version = \"1\"\nversion = '2'");
    String said = assertThrows(UserMistake.class, () -> manifest.value("version")).paragraph();
    assertTrue(said.contains("Cargo.toml has no 'version'"), said);
  }

  @Test
  void whatIsNoJdkForLinuxIsRefused() {
    assertTrue(refusal("--jdk", directory.toString()).contains("is not a JDK 25"));
    assertTrue(refusal("--jdk", java.toString()).contains("is a JDK for Darwin on aarch64"));
  }

  private String refusal(String... arguments) {
    DistCommand dist = new DistCommand(repository, java);
    new CommandLine(dist).parseArgs(arguments);
    return assertThrows(UserMistake.class, dist::call).paragraph();
  }

  private Path makeRepository(String name, List<String> jars) throws IOException {
    Path made = directory.resolve(name);
    for (String folder :
        List.of("deploy", "docs/guides", "maelstrom", ".mvn", "target/app", "target")) {
      Files.createDirectories(made.resolve(folder));
    }
    Files.writeString(made.resolve("pom.xml"), "<project/>");
    Files.writeString(made.resolve("LICENSE"), "licence");
    Files.writeString(made.resolve("docs/guides/release.md"), "read me");
    Files.writeString(made.resolve("docs/README.md"), "[Node.js](../clients/js/README.md#use)");
    Files.writeString(made.resolve("deploy/apexkv.yaml"), "");
    Files.writeString(made.resolve("deploy/apexkv@.service"), "");
    Files.writeString(made.resolve("deploy/apexkv-etcd.service"), "");
    Files.writeString(made.resolve("apex"), "launcher");
    Files.writeString(made.resolve("maelstrom/apex-maelstrom"), "");
    Files.writeString(made.resolve(".mvn/find-jdk.sh"), "x".repeat(512)); // fills a block of tar
    Files.writeString(made.resolve(".mvn/classes-first.sh"), "x".repeat(513));
    Files.writeString(made.resolve(".mvn/environment.sh"), "x");
    for (String jar : jars) {
      NoticesTest.jar(made.resolve("target/app").resolve(jar), "LICENSE", "terms of " + jar);
    }
    makeClients(made.resolve("clients"));
    Files.writeString(made.resolve("target/app/node.aot"), "fits one JVM only");
    return made;
  }

  /** With the real manifests. .ci/packages installs the real packages. */
  private static void makeClients(Path clients) throws IOException {
    String files =
        "python/LICENSE python/README.md python/src/apexkv/a.py js/LICENSE js/README.md js/src/a.js"
            + " js/src/a.js~ js/test/b.js rust/LICENSE rust/README.md rust/Cargo.lock"
            + " rust/src/lib.rs rust/examples/hello.rs rust/examples/tour.rs";
    for (String file : files.split(" ")) {
      Files.createDirectories(clients.resolve(file + "/..").normalize());
      Files.writeString(clients.resolve(file), file);
    }
    for (String manifest : List.of("python/pyproject.toml", "js/package.json", "rust/Cargo.toml")) {
      Files.copy(Path.of("../../clients", manifest), clients.resolve(manifest));
    }
  }

  private int run(Path from, String... arguments) {
    return new CommandLine(new DistCommand(from, java))
        .setOut(new PrintWriter(out))
        .setExecutionExceptionHandler(
            (thrown, command, parsed) -> {
              throw thrown;
            })
        .execute(arguments);
  }

  private Path pack(Path from, String name) {
    Path archive = directory.resolve(name);
    assertEquals(0, run(from, "--output", archive.toString()));
    return archive;
  }

  private Path unpack(Path archive) throws Exception {
    Path folder = Files.createDirectories(directory.resolve("unpacked"));
    Process tar =
        new ProcessBuilder("tar", "xzf", archive.toString(), "-C", folder.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, tar.waitFor(), said);
    assertEquals("", said);
    try (Stream<Path> tops = Files.list(folder)) {
      List<Path> all = tops.toList();
      assertEquals(1, all.size(), all::toString);
      return all.getFirst();
    }
  }

  @Test
  void theArchiveHasOneFolderWithLaunchersJarsAndTheManual() throws Exception {
    Path release = unpack(pack(repository, "a.tar.gz"));
    assertTrue(release.getFileName().toString().matches("apexkv-[0-9].*"), release::toString);
    try (Stream<Path> files = Files.walk(release)) {
      assertEquals(
          List.of(
              "LICENSE",
              "README.md",
              "THIRD-PARTY-NOTICES.txt",
              "apex",
              "bin/apex",
              "bin/apex-maelstrom",
              "bin/etcd",
              "clients/js/README.md",
              "deploy/apexkv-etcd.service",
              "deploy/apexkv.yaml",
              "deploy/apexkv@.service",
              "docs/README.md",
              "docs/guides/release.md",
              "lib/apexkv-kernel-1.jar",
              "lib/classes-first.sh",
              "lib/environment.sh",
              "lib/find-jdk.sh",
              "lib/library-2.jar",
              "lib/release.sh"),
          files
              .filter(file -> !Files.isDirectory(file))
              .map(file -> release.relativize(file).toString())
              .sorted()
              .toList());
    }
    assertTrue(Files.readString(release.resolve(Notices.FILE)).contains("terms of library-2.jar"));
    assertEquals("read me", Files.readString(release.resolve("README.md")));
    assertEquals("launcher", Files.readString(release.resolve("apex")));
    assertEquals(Path.of("bin/apex"), Files.readSymbolicLink(release.resolve("apex")));
    assertEquals("x".repeat(512), Files.readString(release.resolve("lib/find-jdk.sh")));
    assertEquals("x".repeat(513), Files.readString(release.resolve("lib/classes-first.sh")));
    assertTrue(Files.isExecutable(release.resolve("bin/apex")));
    assertTrue(Files.isExecutable(release.resolve("bin/apex-maelstrom")));
    assertFalse(Files.isExecutable(release.resolve("LICENSE")));
  }

  @Test
  @Tag("full")
  void untrackedFilesOfAGitCheckoutAreNotPacked() throws Exception {
    String commands = "git init -q && git add docs deploy && echo secret >deploy/ca-key.pem";
    assertEquals(
        0,
        new ProcessBuilder("sh", "-c", commands).directory(repository.toFile()).start().waitFor());
    Path release = unpack(pack(repository, "a.tar.gz"));
    assertTrue(Files.exists(release.resolve("deploy/apexkv.yaml")));
    assertFalse(Files.exists(release.resolve("deploy/ca-key.pem")));
  }

  @Test
  void theSameFilesMakeTheSameBytesWheneverAndInWhateverOrderTheyWereWritten() throws Exception {
    Path other = makeRepository("elsewhere", List.of("library-2.jar", "apexkv-kernel-1.jar"));
    try (Stream<Path> files = Files.walk(other)) {
      files.forEach(file -> setTime(file, FileTime.fromMillis(1_000)));
    }
    byte[] first = Files.readAllBytes(pack(repository, "a.tar.gz"));
    assertArrayEquals(first, Files.readAllBytes(pack(other, "b.tar.gz")));

    Files.writeString(other.resolve("target/app/apexkv-kernel-1.jar"), "another");
    byte[] changed = Files.readAllBytes(pack(other, "c.tar.gz"));
    assertFalse(Arrays.equals(first, changed));
  }

  private static void setTime(Path file, FileTime time) {
    try {
      Files.setLastModifiedTime(file, time);
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  @Test
  void itSaysWhereTheArchiveIsHowLargeAndItsSha256() throws Exception {
    assertEquals(0, run(repository, "--platform", "linux-arm64"));
    Path archive;
    try (Stream<Path> files = Files.list(repository.resolve("target"))) {
      archive = files.filter(Files::isRegularFile).toList().getFirst();
    }
    byte[] bytes = Files.readAllBytes(archive);
    String sha256 = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    List<String> lines = out.toString().lines().toList();
    assertEquals(4, lines.size(), lines::toString);
    assertEquals("release  " + archive, lines.get(0));
    assertEquals(
        "size     " + String.format(Locale.ROOT, "%,d", bytes.length) + " bytes", lines.get(1));
    assertEquals("sha256   " + sha256, lines.get(2));
  }

  @Test
  void aFolderThatIsNotThereIsRefusedAndAFailureLeavesNothing() throws Exception {
    CommandLine command = new CommandLine(new DistCommand(repository, java));
    command.parseArgs("--output", directory.resolve("no/such.tar.gz").toString());
    DistCommand dist = command.getCommand();
    assertThrows(UserMistake.class, dist::call);

    Files.delete(repository.resolve("LICENSE"));
    command.parseArgs("--output", directory.resolve("a.tar.gz").toString());
    assertThrows(NoSuchFileException.class, dist::call);
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(repository), files.toList());
    }
  }

  @Test
  void whereThereAreNoSourcesItSaysWhatIsNeeded() {
    DistCommand dist = new DistCommand(directory, java);
    new CommandLine(dist).parseArgs();
    String said = assertThrows(UserMistake.class, dist::call).paragraph();
    assertTrue(said.contains("packed from a checkout"), said);
  }
}
