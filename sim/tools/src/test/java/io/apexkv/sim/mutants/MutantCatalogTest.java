package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.UserMistake;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MutantCatalogTest {

  private static final Sources SOURCES =
      name ->
          Optional.of("class Door {\n  int width;\n\n  int height;\n}")
              .filter(_ -> name.equals("Door"));

  private static final String TEXT =
      """
      # A comment.
      bug: The door has
        no height.
      rule: Doors open.
      check: durability
      faults: crash power-loss

      edit Door
      - width;
      -
      -   int height;
      + size;
      """;

  private static final Mutant FLAT =
      ExampleMutants.of(
          7,
          "flat",
          "The door has no height.",
          "Doors open.",
          new Edit("Door", "width;\n\n  int height;", "size;"),
          Set.of(FaultFamily.CRASH, FaultFamily.POWER_LOSS),
          Checker.DURABILITY);

  @TempDir Path folder;

  private MutantCatalog add(String file, String text) throws IOException {
    Files.writeString(folder.resolve(file), text);
    return new MutantCatalog(List.of(folder), SOURCES);
  }

  private static void assertRefused(String expected, Executable call) {
    String message = assertThrows(UserMistake.class, call).paragraph();
    assertTrue(message.contains(expected), message);
  }

  @Test
  @Tag("check")
  void allPackagedMutantsApplyToTheSources() {
    Mutants.requireAllValid();
    assertEquals("ack-before-sync", Mutants.find("010").orElseThrow().name());
  }

  /** {@link ScenarioTeethTest} itself runs only in the long tier. */
  @Test
  void theBugsOfAllScenariosApplyToTheSources() {
    for (ScenarioTeethTest.Tooth tooth : ScenarioTeethTest.teeth()) {
      Map<String, String> edited = new HashMap<>();
      for (Edit edit : tooth.bug()) {
        String source = edited.computeIfAbsent(edit.className(), Sources.packaged()::of);
        edited.put(edit.className(), assertDoesNotThrow(() -> edit.in(source), tooth::scenario));
      }
    }
  }

  @Test
  void readsTheFilesOfAnyEditor() throws IOException {
    for (String text : List.of(TEXT, TEXT.strip(), "\uFEFF" + TEXT.replace("\n", "\r\n"))) {
      assertEquals(List.of(FLAT), add("007-flat.mutant", text).valid());
    }
    for (String backup : List.of("007-flat.mutant~", ".#007-flat.mutant", "#007-flat.mutant#")) {
      add(backup, TEXT).requireAllValid();
    }
  }

  @Test
  void aFolderAddsToAJarAndOverridesIt() throws IOException {
    add("7-flat.mutant", TEXT);
    add("8-added.mutant", TEXT);
    try (FileSystem jar =
        FileSystems.newFileSystem(folder.resolve("a.jar"), Map.of("create", true))) {
      Files.writeString(jar.getPath("7-flat.mutant"), "overridden");
      Files.writeString(jar.getPath("10-packaged.mutant"), TEXT);
      MutantCatalog catalog = new MutantCatalog(List.of(jar.getPath("/"), folder), SOURCES);
      assertEquals(List.of(7, 8, 10), catalog.valid().stream().map(Mutant::number).toList());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          durability  | durable      | 5: unknown check 'durable'. Use one of: audit, authorized,
          durability  | log-matching | 5: the check 'log-matching' cannot hunt a mutant alone
          power-loss  | flood        | 6: unknown fault family 'flood'
          rule:       | law:         | 4: found 'law: Doors open.', expected 'bug:'
          rule:       | bug:         | 4: 'bug:' occurs twice
          rule:       | #            | 8: 'rule:' is missing
          rule:.*     | rule:        | 4: 'rule:' is empty
          ^#.*        | rare: Very.  | 1: a rare mutant needs a scenario
          ^#.*        | scenario: no | 1: unknown scenario 'no'
          edit Door   | edit Gate    | 8: unknown class 'Gate'
          edit Door   | ground Door  | 12: found the end of the file, expected 'edit CLASS'
          (?s)wi.*ht; | depth        | 9: the fragment 'depth' occurs nowhere
          (?s)wi.*ht; | int          | 9: the fragment 'int' occurs more than once
          (?s)wi.*ht; | size;        | 9: an edit of Door changes nothing
          . size      | +size        | 12: found '+size;', expected a line that starts with '+ '
          """)
  void anInvalidFileNamesItsLineAndAffectsNoOtherMutant(String regex, String typo, String error)
      throws IOException {
    add("7-flat.mutant", TEXT);
    MutantCatalog catalog = add("8-bad.mutant", TEXT.replaceFirst(regex, typo));
    assertRefused("8-bad.mutant:" + error, () -> catalog.find("bad"));
    assertRefused("8-bad.mutant:" + error, catalog::requireAllValid);
    assertEquals(Optional.of(FLAT), catalog.find("7"));
  }

  @ParameterizedTest
  @CsvSource({
    "07-other.mutant, other, has the same number as",
    "8-flat.mutant, 8, has the same name as",
    "other.mutant, other, Rename it",
    "8-Other.mutant, 8, Rename it",
    "99999999999-other.mutant, other, Rename it"
  })
  void aFileNeedsItsOwnNumberAndName(String file, String wanted, String error) throws IOException {
    add("7-flat.mutant", TEXT);
    MutantCatalog catalog = add(file, TEXT);
    assertRefused(error, () -> catalog.find(wanted));
  }

  @Test
  void invisibleMistakesAreNamed() {
    assertRefused(
        "except for whitespace",
        () -> add("7-a.mutant", TEXT.replace("width;", "width; ")).find("7"));
    assertRefused(
        "found '+\\tsize;'", () -> add("7-a.mutant", TEXT.replace("+ ", "+\t")).find("7"));
  }

  @Test
  void aCompilerErrorNamesTheFile() throws IOException {
    MutantCatalog catalog = add("7-flat.mutant", TEXT.replace("size;", "size"));
    assertRefused(
        "7-flat.mutant: the edited class does not compile",
        () -> catalog.requireCompiles(catalog.valid().getFirst()));
  }
}
