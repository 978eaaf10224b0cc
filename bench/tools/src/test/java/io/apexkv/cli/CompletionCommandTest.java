package io.apexkv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class CompletionCommandTest {
  @TempDir Path directory;

  @Test
  void bashCompletesCommandsOptionsAndVerbs() throws Exception {
    Files.writeString(directory.resolve("script"), ApexRun.apex("completion").ended(0).out());
    assertEquals("status", complete("apex stat"));
    assertEquals("create", complete("apex keyspace cr"));
    assertEquals("--servers", complete("apex user list --serv"));
    assertEquals("PUTEX", complete("apex cli PUTE"));
  }

  private String complete(String line) throws Exception {
    String script =
        """
        source ./script
        COMP_LINE=$0 COMP_WORDS=($0)
        COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _complete_apex
        echo "${COMPREPLY[@]}"
        """;
    Process bash =
        new ProcessBuilder("bash", "-c", script, line).directory(directory.toFile()).start();
    String out = new String(bash.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, bash.waitFor());
    return out.strip();
  }
}
