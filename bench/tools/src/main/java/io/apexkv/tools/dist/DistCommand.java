package io.apexkv.tools.dist;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.Wipe;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.command.Version;
import io.apexkv.console.shell.Installation;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex dist}: packs the release archives and the clients' packages. */
@Command(
    name = "dist",
    description = {
      "Packs a release: archives for Linux on x86_64 and arm64, each with its Java runtime. If"
          + " there is no JDK for a platform, its archive needs a Java 25, and its name says so.",
      "",
      "Also packs the clients for Python, Node.js and Rust, and the notices of the libraries in the"
          + " archives. That needs no tool of these languages. --output and --platform pack only"
          + " archives.",
      "",
      "Unpack an archive anywhere, and run ./apex in its folder. Archives are"
          + " reproducible from the same sources and JDK."
    },
    exitCodeList = {ExitCodes.OK_TEXT, "1:A file could not be written.", ExitCodes.WRONG_USE_TEXT},
    footer = {
      "  ./apex dist                       target/apexkv-VERSION-PLATFORM.tar.gz",
      "  ./apex dist --jdk /opt/jdk-25-aarch64",
      "  ./apex dist --output /tmp/apexkv.tar.gz",
      "  ./apex dist --packages /tmp       only the clients' packages"
    })
public final class DistCommand extends ApexCommand {

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "Writes one archive to this file. Default: target/apexkv-VERSION-PLATFORM.tar.gz.")
  private @Nullable Path output;

  @Option(
      names = "--platform",
      paramLabel = "NAME",
      description =
          "Packs only for linux-x86_64 or linux-arm64. Default: both; with --output, the platform"
              + " of the JDK.")
  private @Nullable ReleasePlatform platform;

  @Option(
      names = "--jdk",
      paramLabel = "DIR",
      description =
          "A JDK 25 for Linux to take the runtime from; one for each platform. For another"
              + " processor it needs the folder jmods. Default: the JDK that runs this command.")
  private List<Path> otherJdks = new ArrayList<>();

  @Option(
      names = "--packages",
      paramLabel = "DIR",
      description =
          "Writes the clients' packages and the notices to this folder. Then archives are packed"
              + " only with --output, --platform or --jdk. Default: target.")
  private @Nullable Path packages;

  private final Path repository;
  private final Path javaHome;

  /** Made by the command line. */
  public DistCommand() {
    this(Installation.current().root(), Path.of(System.getProperty("java.home")));
  }

  /** For a repository and a JDK that a test made. */
  DistCommand(Path repository, Path javaHome) {
    this.javaHome = javaHome;
    this.repository = repository;
  }

  @Override
  public Integer call() throws IOException {
    if (!new Installation(repository).isCheckout()) {
      throw new UserMistake(
          "a release is packed from a checkout of the sources, but this is not one.",
          "Run ./apex dist in a checkout.");
    }
    if (output != null) {
      requireFolder(output.toAbsolutePath());
    }
    if (packages != null && !Files.isDirectory(packages)) {
      throw new UserMistake(
          "--packages is " + packages + ", expected a folder that exists.",
          "Make the folder first, or give another one.");
    }
    boolean oneArchive = output != null || platform != null;
    String notices = Notices.of(ReleaseFiles.jars(repository));
    if (packages == null || oneArchive || !otherJdks.isEmpty()) {
      packArchives(notices);
    }
    if (packages != null || !oneArchive) {
      packClients(
          packages != null ? packages.toAbsolutePath() : repository.resolve("target"), notices);
    }
    return ExitCodes.OK;
  }

  private void packArchives(String notices) throws IOException {
    Jdk running = Jdk.at(javaHome);
    List<Jdk> jdks = new ArrayList<>();
    for (Path home : otherJdks) {
      jdks.add(forLinux(Jdk.at(home)));
    }
    jdks.add(running);
    for (ReleasePlatform each : platforms(jdks.getFirst())) {
      Jdk fitting = jdks.stream().filter(jdk -> jdk.isFor(each)).findFirst().orElse(null);
      pack(each, fitting, running, notices);
    }
  }

  private void packClients(Path folder, String notices) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    for (ClientPackage client : ClientPackage.all(repository)) {
      Path file = folder.resolve(client.name());
      client.content().save(file);
      out.println("package  " + ClusterFiles.shown(file));
    }
    ArtifactContent text = stream -> stream.write(notices.getBytes(StandardCharsets.UTF_8));
    text.save(folder.resolve(Notices.FILE));
    out.println("notices  " + ClusterFiles.shown(folder.resolve(Notices.FILE)));
    out.flush();
  }

  private static void requireFolder(Path file) {
    Path folder = file.getParent();
    if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
      throw new UserMistake(
          "--output is " + file + ", expected a file in a folder that exists.",
          "Make the folder first, or give a file in another one.");
    }
  }

  private static Jdk forLinux(Jdk jdk) {
    if (Stream.of(ReleasePlatform.values()).noneMatch(jdk::isFor)) {
      throw new UserMistake(
          "'" + jdk.home() + "' is a JDK for " + jdk.system() + " on " + jdk.processor() + ".",
          "Give --jdk one for Linux on x86_64 or arm64.");
    }
    return jdk;
  }

  private List<ReleasePlatform> platforms(Jdk first) {
    if (platform != null) {
      return List.of(platform);
    }
    List<ReleasePlatform> all = List.of(ReleasePlatform.values());
    return output == null
        ? all
        : List.of(all.stream().filter(first::isFor).findFirst().orElse(ReleasePlatform.X86_64));
  }

  /** Packs one archive; without a JDK it has no Java. */
  private void pack(ReleasePlatform target, @Nullable Jdk jdk, Jdk running, String notices)
      throws IOException {
    ReleaseFiles files = ReleaseFiles.of(repository, Version.ofProject());
    String name = files.folder() + "-" + target + (jdk == null ? "-needs-java" : "") + ".tar.gz";
    Path file = output != null ? output.toAbsolutePath() : repository.resolve("target/" + name);
    Path scratch = Files.createTempDirectory(repository.resolve("target"), "jlink");
    String sha256;
    try {
      if (jdk != null) {
        jdk.link(running, scratch.resolve("runtime"));
      }
      Files.writeString(scratch.resolve(Notices.FILE), notices);
      Path lib = Files.createDirectory(scratch.resolve("lib"));
      Files.writeString(lib.resolve("release.sh"), ReleaseFiles.manifest(repository));
      sha256 = files.with(scratch).save(file);
    } finally {
      Wipe.delete(List.of(scratch));
    }
    String java =
        jdk == null
            ? "none, so it needs a Java 25. To include one, give --jdk a JDK for " + target
            : jdk.version() + " for " + target + ", included";
    PrintWriter out = spec.commandLine().getOut();
    out.println("release  " + ClusterFiles.shown(file));
    out.println(String.format(Locale.ROOT, "size     %,d bytes", Files.size(file)));
    out.println("sha256   " + sha256);
    out.println("java     " + java);
    out.flush();
  }
}
