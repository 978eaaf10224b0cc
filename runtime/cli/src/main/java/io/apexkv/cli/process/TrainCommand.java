package io.apexkv.cli.process;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;

/** {@code apex train}: creates all ahead-of-time caches of an installation. */
@Command(
    name = "train",
    description = {
      "Builds the JVM's ahead-of-time caches, so that nodes and commands start faster. It runs"
          + " servers on free loopback ports for about a minute, and saves the caches beside the"
          + " jars, for all users.",
      "Without it, a release trains in the background when its first server starts, and saves the"
          + " caches in ~/.cache/apexkv. A checkout trains after each build."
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
    Path folder =
        AotCache.folder()
            .orElseThrow(
                () ->
                    new UserMistake(
                        "nodes use no cache without ./apex, or with APEX_CLASSES_FIRST.",
                        "Run ./apex train without that variable."));
    Path existing = Files.exists(folder) ? folder : Objects.requireNonNull(folder.getParent());
    if (!Files.isWritable(existing)) {
      throw new UserMistake(
          "you may not write to '" + existing + "'.", "Run it as the user who unpacked ApexKV.");
    }
    try (ProgressLine progress = new ProgressLine(Screen.of(spec));
        CacheTrainer trainer = new CacheTrainer(folder)) {
      if (!trainer.tryLock()) {
        throw new UserMistake(
            ExitCodes.FAILED, "another process is training in '" + folder + "'.", "Wait for it.");
      }
      AotCache[] caches = AotCache.values();
      for (int i = 0; i < caches.length; i++) {
        progress.show("training " + (i + 1) + " of " + caches.length + ": " + caches[i].label());
        trainer.train(caches[i]);
      }
    }
    Screen.of(spec).say("Nodes start faster from now on.");
    return ExitCodes.OK;
  }
}
