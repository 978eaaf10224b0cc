package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StandardOutputTest {

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private final PrintStream err = new PrintStream(said, true, StandardCharsets.UTF_8);

  @Test
  void aLongCommandIsStoppedOnceWhenNobodyReads() {
    StandardOutput standard = new StandardOutput(failing("Broken pipe"), true);
    PrintStream out = new PrintStream(standard, true, StandardCharsets.UTF_8);
    assertThrows(StandardOutput.Closed.class, () -> out.println("a"));
    assertDoesNotThrow(() -> out.println("what tidies up says"));
    assertEquals(141, standard.exitCode(ExitCodes.FAILED, err));
    assertEquals("", said.toString(StandardCharsets.UTF_8));
  }

  @Test
  void aShortCommandEndsWhatItHasBegun() {
    StandardOutput standard = new StandardOutput(failing("Broken pipe"), false);
    PrintStream out = new PrintStream(standard, true, StandardCharsets.UTF_8);
    out.println("a");
    assertTrue(out.checkError());
    assertEquals(ExitCodes.OK, standard.exitCode(ExitCodes.OK, err));
  }

  @Test
  void aFullDiskIsAFailureWithAReason() {
    StandardOutput standard = new StandardOutput(failing("No space left on device"), false);
    new PrintStream(standard, true, StandardCharsets.UTF_8).println("a");
    assertEquals(ExitCodes.FAILED, standard.exitCode(ExitCodes.OK, err));
    assertEquals(
        "apex: the output can't be written: No space left on device.",
        said.toString(StandardCharsets.UTF_8).strip());
  }

  @Test
  void onlyTheCommandsThreadIsStopped() throws InterruptedException {
    StandardOutput standard = new StandardOutput(failing("Broken pipe"), true);
    PrintStream out = new PrintStream(standard, true, StandardCharsets.UTF_8);
    boolean[] survived = {false};
    Thread other =
        new Thread(
            () -> {
              out.println("a");
              survived[0] = true;
            });
    other.start();
    other.join();
    assertTrue(survived[0]);
    assertThrows(StandardOutput.Closed.class, () -> out.println("b"));
  }

  private static OutputStream failing(String reason) {
    return new OutputStream() {
      @Override
      public void write(int b) throws IOException {
        throw new IOException(reason);
      }
    };
  }
}
