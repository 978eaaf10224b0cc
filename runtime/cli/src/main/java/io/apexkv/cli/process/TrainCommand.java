package io.apexkv.cli.process;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code apex train}: creates a node's JVM AOT cache, which a release archive can't include. */
@Command(
    name = "train",
    description = {
      "Builds the JVM's ahead-of-time cache, so that nodes start faster. It runs three"
          + " nodes on free ports for some seconds, and saves the cache beside the jars.",
      "Run it once after you unpack a release. A checkout does it after each build."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      "1:The training failed. Nodes work without it.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = "  ./apex train")
public final class TrainCommand extends ApexCommand {

  @Override
  public Integer call() throws IOException {
    Path cache = Path.of(System.getProperty(NodeStarter.NODE_CACHE, ""));
    Path folder = cache.getParent();
    if (folder == null) {
      throw new UserMistake(
          "nodes use no cache without ./apex, or with APEX_CLASSES_FIRST.",
          "Run ./apex train without that variable.");
    }
    if (!Files.isWritable(folder)) {
      throw new UserMistake(
          "you may not write to '" + folder + "'.", "Run it as the user who unpacked ApexKV.");
    }
    Path scratch = Files.createTempDirectory(folder, "training-");
    try (ProgressLine progress = new ProgressLine(Screen.of(spec))) {
      progress.show("training; this takes about 15 s");
      Files.move(train(scratch), cache, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Wipe.delete(List.of(scratch));
    }
    Screen.of(spec).say("Nodes start faster from now on.");
    return ExitCodes.OK;
  }

  /** Returns the new cache. */
  private static Path train(Path scratch) throws IOException {
    Path cache = scratch.resolve("cache");
    List<String> command = new ArrayList<>(NodeStarter.java());
    command.addAll(
        List.of(
            "-XX:AOTCacheOutput=" + cache,
            "-Xlog:aot*=off",
            "-cp",
            System.getProperty("java.class.path")));
    command.addAll(List.of("io.apexkv.cli.Training", "node", scratch.toString()));
    Subprocess java = Subprocess.run(command);
    if (!java.succeeded() || !Files.exists(cache)) {
      String last = java.output().lines().reduce("Java made no cache", (_, line) -> line);
      throw new UserMistake(
          ExitCodes.FAILED,
          "the training failed: " + last + ".",
          "Nodes work without it, but start more slowly.");
    }
    // Nodes may run as another user.
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("r--r--r--"));
    return cache;
  }
}
