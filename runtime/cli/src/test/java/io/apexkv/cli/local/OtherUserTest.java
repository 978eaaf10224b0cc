package io.apexkv.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.ClusterPlan;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that root started, and somebody else who finds it. Only root can play both. */
@Tag("full")
class OtherUserTest {

  private static final String NOBODY = "65534";

  @TempDir private Path directory;

  @Test
  void anotherUsersNodeIsNamedAndLeftAlone() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can be somebody else");
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")), "setpriv changes the user");
    ClusterFiles files = new ClusterFiles(directory.resolve("apex"));
    Files.createDirectories(files.root());
    NewCluster.format(files, new ClusterPlan(1, Ports.someFree(1), 1, Map.of()).make());
    Files.createFile(files.lock());
    Process node = new ProcessBuilder("cat").start();
    try {
      NodeProcess process = Objects.requireNonNull(NodeProcess.of(node.pid()));
      files.pid(1).write(process);
      openToAll();
      String alone = "belongs to user root";
      for (List<String> command :
          List.of(List.of("down", "--wipe", "--yes"), List.of("kill", "1"))) {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(List.of("--dir", files.root().toString()));
        String said = asNobody(arguments);
        assertTrue(said.contains("node 1 (process " + node.pid() + ") " + alone), said);
        assertTrue(said.contains("[exit 64]"), said);
      }
      assertTrue(node.isAlive());
      assertEquals(process, files.pid(1).living());
      assertTrue(files.hasCluster(), "nothing was deleted");
    } finally {
      node.destroyForcibly();
    }
  }

  /** Lets everybody write, so that the process is all that is not theirs. */
  private void openToAll() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.toList()) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
      }
    }
  }

  /** Runs a command line; its classes are copied to where everybody may read. */
  private String asNobody(List<String> arguments) throws Exception {
    Path classes = directory.resolve("classes");
    List<String> copies = new ArrayList<>();
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    for (int i = 0; i < classPath.length; i++) {
      Path copy = classes.resolve(i + "-" + Path.of(classPath[i]).getFileName());
      copies.add(copy.toString());
      if (!Files.exists(copy) && Files.exists(Path.of(classPath[i]))) {
        copy(Path.of(classPath[i]), copy);
      }
    }
    openToAll();
    List<String> command =
        new ArrayList<>(
            List.of("/usr/bin/setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, copies)));
    command.add("io.apexkv.cli.Main");
    command.addAll(arguments);
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return said + "[exit " + process.waitFor() + "]";
  }

  private static void copy(Path source, Path target) throws IOException {
    try (Stream<Path> all = Files.walk(source)) {
      for (Path path : all.toList()) {
        Path copy = target.resolve(source.relativize(path).toString());
        Files.createDirectories(copy.getParent());
        if (Files.isRegularFile(path)) {
          Files.copy(path, copy);
        }
      }
    }
  }
}
