package io.apexkv.sim.cli;

import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.ScenarioError;
import io.apexkv.sim.scenario.ScenarioReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** A scenario that a user named, in a file. */
record ScenarioFile(Path path, String text, Scenario scenario) {

  /** More is no text that anybody wrote. */
  private static final int MOST_CHARS = 1 << 20;

  private static final Pattern COMMENT = Pattern.compile("^\\s*#|\\s#\\s");

  /** Reads it, or says what is wrong with it. */
  static ScenarioFile read(CommandLine line, Path path) {
    if (!Files.exists(path) || Files.isDirectory(path)) {
      throw WrongUse.found(line, "no file " + path, "a scenario's file");
    }
    String saved;
    try {
      saved = TextInput.read(path, MOST_CHARS);
    } catch (IOException unreadable) {
      throw new ParameterException(line, path + " can't be read: " + FileProblem.of(unreadable));
    }
    List<String> lines = saved.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (!TextInput.isValid(COMMENT.split(lines.get(i), 2)[0])) {
        String found = "bytes in " + path + ", line " + (i + 1) + ", that are no text in UTF-8";
        throw WrongUse.found(line, found, "a scenario. " + TextInput.SAVE_AS_UTF_8);
      }
    }
    String text = TextInput.withoutInvalid(saved);
    return new ScenarioFile(path, text, parse(line, path.toString(), text));
  }

  /** Understands a scenario, or says where that ends. */
  static Scenario parse(CommandLine line, String file, String text) {
    try {
      return ScenarioReader.read(file, text);
    } catch (ScenarioError wrong) {
      throw new ParameterException(line, String.valueOf(wrong.getMessage()));
    }
  }
}
