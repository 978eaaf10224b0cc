package io.apexkv.console.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShellLineTest {

  @AfterEach
  void tearDown() {
    System.clearProperty("apex.program");
  }

  @Test
  void plainWordsStandAsTheyAre() {
    assertEquals(
        "./apex up --dir /tmp/x --ports 1,2",
        ShellLine.apex("up", "--dir", "/tmp/x", "--ports", "1,2"));
  }

  /** A directory called "my cluster" was two words once, and the pasted line failed. */
  @Test
  void aShellReadsEveryWordAsItWas() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "this machine has no bash");
    List<String> words =
        List.of(
            "my cluster",
            "it's",
            "",
            "$HOME",
            "`id`",
            "a\nb\t",
            "!x",
            "~",
            "*",
            "\\",
            "Zürich",
            "a;b",
            "\"",
            "--x=a b",
            "\u00e4\n'a\\");
    for (String word : words) {
      String script = "printf %s " + ShellLine.quoted(word);
      assertArrayEquals(word.getBytes(UTF_8), bash(script), script);
    }
  }

  private static byte[] bash(String script) throws IOException, InterruptedException {
    Process bash = new ProcessBuilder("/bin/bash", "-c", script).start();
    byte[] said = bash.getInputStream().readAllBytes();
    assertEquals(0, bash.waitFor(), script);
    return said;
  }

  @Test
  void whereApexIsElsewhereTheLineWorksEverywhere() {
    Path file = Path.of("some dir", "file");
    assertEquals("some dir/file", ShellLine.file(file));
    assertEquals("/etc/x", ShellLine.file(Path.of("/etc/x")));
    System.setProperty("apex.program", "/opt/my apex/apex");
    assertEquals("'/opt/my apex/apex' down", ShellLine.apex("down"));
    assertEquals(file.toAbsolutePath().toString(), ShellLine.file(file));
  }
}
