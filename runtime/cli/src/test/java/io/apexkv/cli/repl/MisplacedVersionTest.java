package io.apexkv.cli.repl;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.cli.ApexRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version in the wrong place is refused: a script would take anything else for an answer. */
class MisplacedVersionTest {

  @ParameterizedTest
  @ValueSource(strings = {"cli DEL a --version 4", "cli CAS k 1 z --version 99"})
  void itIsNotTakenForTheOptionOfTheProgram(String line) {
    ApexRun.apex(line.split(" ")).ended(64).complained("only CAS and CAD take --version");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CAS k --version=3 z", "CAS --version 3 k z"})
  void itIsNotTakenForAKeyOrAValue(String line) {
    assertThrows(BadLine.class, () -> Statements.parse(line));
  }
}
