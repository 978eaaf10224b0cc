package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ComparedSystemsTest {

  private static final Rival.Launcher FAILS =
      _ -> {
        throw new IOException("it does not start");
      };
  private static final List<Rival.Kind> KNOWN =
      List.of(
          new Rival.Kind("missing", "", "", "program", FAILS),
          new Rival.Kind("broken", "", "", null, FAILS));

  private final PrintWriter out = new PrintWriter(Writer.nullWriter());
  private final Screen screen = new Screen(out, out, false, false);

  @Test
  void aSystemThatWasAskedForIsNotSkipped() {
    UserMistake refusal = assertThrows(UserMistake.class, () -> choose("--systems", "missing"));
    assertEquals(1, refusal.exitCode());
  }

  @Test
  void onlyAnInstalledSystemDropsOut(@TempDir Path directory) throws IOException {
    ComparedSystems systems = choose();
    assertFalse(systems.hasDropout());
    Turns.Contender unused =
        (_, _) -> {
          throw new AssertionError("there is no load");
        };
    try (ProgressLine progress = new ProgressLine(screen)) {
      systems.run(progress, directory, Map.of(), unused, (_, _) -> unused);
    }
    assertTrue(systems.hasDropout());
  }

  private ComparedSystems choose(String... arguments) {
    ComparedSystems systems = CommandLine.populateCommand(new ComparedSystems(), arguments);
    systems.choose(screen, KNOWN, List.of());
    return systems;
  }
}
