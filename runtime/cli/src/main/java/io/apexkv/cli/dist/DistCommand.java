package io.apexkv.cli.dist;

import io.apexkv.cli.ExitCodes;
import io.apexkv.cli.UserMistake;
import io.apexkv.cli.Version;
import io.apexkv.cli.local.ClusterFiles;
import io.apexkv.cli.text.HelpText;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code apex dist}: packs the release archives. */
@Command(
    name = "dist",
    description = {
      "Packs a release: archives for Linux on x86_64 and arm64, each with its Java runtime. If"
          + " there is no JDK for a platform, its archive needs a Java 25, and its name says so.",
      "",
      "Unpack one anywhere, and run ./apex in its folder. The same sources and the same JDK make"
          + " the same bytes."
    },
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    exitCodeListHeading = HelpText.EXIT_CODES,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      "1:The archive could not be written.",
      ExitCodes.WRONG_USE_TEXT
    },
    footerHeading = HelpText.EXAMPLES,
    footer = {
      "  ./apex dist                       target/apexkv-VERSION-PLATFORM.tar.gz",
      "  ./apex dist --jdk /opt/jdk-25-aarch64",
      "  ./apex dist --output /tmp/apexkv.tar.gz"
    })
public final class DistCommand implements Callable<Integer> {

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

  @Spec private CommandSpec spec;

  private final Path repository;
  private final Path javaHome;

  /** Made by the command line. */
  public DistCommand() {
    this(Path.of(System.getProperty("apex.home", "")), Path.of(System.getProperty("java.home")));
  }

  /** For a repository and a JDK that a test made. */
  DistCommand(Path repository, Path javaHome) {
    this.javaHome = javaHome;
    this.repository = repository;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.exists(repository.resolve("pom.xml"))) {
      throw new UserMistake(
          "a release is packed from a checkout of the sources, but this is not one.",
          "Run ./apex dist in a checkout.");
    }
    if (output != null) {
      requireFolder(output.toAbsolutePath());
    }
    Jdk running = Jdk.at(javaHome);
    List<Jdk> jdks = new ArrayList<>();
    for (Path home : otherJdks) {
      jdks.add(forLinux(Jdk.at(home)));
    }
    jdks.add(running);
    for (ReleasePlatform each : platforms(jdks.getFirst())) {
      pack(each, jdks.stream().filter(jdk -> jdk.isFor(each)).findFirst().orElse(null), running);
    }
    return ExitCodes.OK;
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
  private void pack(ReleasePlatform target, @Nullable Jdk jdk, Jdk running)
      throws IOException, InterruptedException {
    ReleaseFiles files = ReleaseFiles.of(repository, Version.ofProject());
    String name = files.folder() + "-" + target + (jdk == null ? "-needs-java" : "") + ".tar.gz";
    Path file = output != null ? output.toAbsolutePath() : repository.resolve("target/" + name);
    Path scratch = Files.createTempDirectory(repository.resolve("target"), "jlink");
    String sha256;
    try {
      if (jdk != null) {
        jdk.link(running, scratch.resolve("runtime"));
        files = files.with(scratch);
      }
      sha256 = write(files, file);
    } finally {
      delete(scratch);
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

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }

  /** Writes the archive in whole or not at all; answers its SHA-256. */
  private static String write(ReleaseFiles files, Path file) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      try (OutputStream stream = Files.newOutputStream(fresh);
          TarGz archive = new TarGz(new DigestOutputStream(stream, digest))) {
        files.pack(archive);
      }
      Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING);
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java has SHA-256", impossible);
    } finally {
      Files.deleteIfExists(fresh);
    }
  }
}
