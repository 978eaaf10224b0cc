package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class AdviceTest {

  @Test
  void aSuggestionNamesTheDirectoryEvenIfTheMessageMentionsTheOption() {
    CommandLine down =
        Main.commandLine().parseArgs("down", "--dir", "/other").asCommandLineList().getLast();
    assertEquals(
        "Give --dir another path, or run: ./apex down --dir /other --wipe",
        Advice.completed("Give --dir another path, or run: ./apex down --wipe", down));
  }
}
