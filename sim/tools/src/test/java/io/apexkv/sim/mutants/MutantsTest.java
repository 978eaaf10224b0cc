package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.run.Features;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class MutantsTest {

  @Test
  void everyEditFitsThePresentSourcesAndCompiles() {
    Mutants.requireAllValid();
    MutantCompiler compiler = new MutantCompiler(Sources.packaged());
    for (Mutant mutant : Mutants.ALL) {
      List<Edit> edits = new ArrayList<>(mutant.ground());
      edits.addAll(mutant.edits());
      edits.addAll(MutantCompiler.NO_ASSERTIONS);
      Map<String, byte[]> compiled = compiler.compile(edits);
      for (Edit edit : edits) {
        assertTrue(compiled.containsKey(edit.className()), mutant + " " + edit.className());
      }
    }
  }

  @Test
  @Tag("check")
  void theMatrixHasTheMutantsThatItPromises() {
    List<Integer> released =
        List.of(
            1, 4, 5, 6, 7, 8, 10, 11, 27, 28, 29, 31, 32, 33, 36, 37, 41, 42, 43, 46, 47, 48, 49,
            50, 51, 60, 61, 62, 63, 64, 65, 66, 67, 68, 69, 70, 71, 72, 73, 74, 75, 76, 80, 90, 91,
            92, 93, 94, 95, 96, 97, 98, 101, 102, 103, 104, 110, 111, 112, 113, 114, 115, 116, 117,
            118, 119, 120, 121, 122, 123, 124, 130, 131, 132, 133, 134, 140, 141, 142, 143, 144,
            145, 146, 147, 150, 151, 152, 153, 154, 155, 156, 157, 158, 159, 160, 161, 162, 163,
            164, 165, 166, 167, 168, 169, 170, 171, 172, 181, 190, 191, 200, 201, 202, 203, 205,
            206, 210, 211, 215, 220, 225, 226, 230, 231, 232, 240, 241, 242, 243, 244, 245, 246,
            247, 248, 249, 250, 251, 252, 253, 254, 260, 261, 262, 263, 264, 265, 266, 267, 268,
            269, 270, 280, 281, 282, 283, 290, 291, 292, 293, 294, 295, 296, 297, 298, 299, 300,
            301, 302, 303, 304, 305, 306, 307, 308, 310, 311, 312, 320, 321, 322, 323, 324, 325,
            330, 331, 332, 340, 341, 342, 343, 350, 351, 352, 353, 354, 355, 360, 361, 362, 363,
            364, 365, 366, 367, 368, 369, 380, 381, 382, 383, 420, 430, 431, 440, 450, 451, 452,
            460, 461, 462, 480, 481, 482, 483, 484, 485, 490, 491, 500, 501, 502, 510, 511, 520,
            521, 522, 523, 524, 525, 526, 527, 529, 531, 532, 533, 534);
    assertEquals(
        released, Mutants.ALL.stream().map(Mutant::number).filter(released::contains).toList());
  }

  @Test
  @Tag("check")
  void numbersAndNamesAreUniqueAndFindTheirMutant() {
    Set<String> known = new TreeSet<>();
    for (Mutant mutant : Mutants.ALL) {
      assertTrue(known.add(mutant.name()), mutant.name());
      assertTrue(known.add(Integer.toString(mutant.number())), mutant.name());
      assertSame(mutant, Mutants.find(mutant.name()).orElseThrow());
      assertSame(mutant, Mutants.find(Integer.toString(mutant.number())).orElseThrow());
    }
    assertTrue(Mutants.find("999").isEmpty());
  }

  @Test
  @Tag("check")
  void everyMutantSaysWhatIsWrongAndWhatItNeeds() {
    for (Mutant mutant : Mutants.ALL) {
      assertTrue(mutant.bug().endsWith(".") || mutant.bug().endsWith(")"), mutant.bug());
      assertTrue(mutant.rule().endsWith("."), mutant.rule());
    }
  }

  @Test
  @Tag("check")
  void aRareMutantSaysWhyAndHasAScenario() {
    for (Mutant mutant : Mutants.ALL) {
      mutant.rare().ifPresent(why -> assertTrue(why.endsWith("."), why));
    }
    Mutant withoutScenario = Mutants.find("10").orElseThrow();
    assertThrows(
        IllegalArgumentException.class,
        () -> ExampleMutants.rareSince(withoutScenario, "It is rare."));
  }

  @Test
  @Tag("check")
  void aCheckerHuntsAloneUnderTheNameOfARealCheck() {
    EnumSet<Checker> neverOff = EnumSet.of(Checker.KERNEL_HALT, Checker.KERNEL_INVARIANT);
    for (Checker checker : neverOff) {
      assertEquals(new TreeSet<>(Features.CHECKS), checker.offWhileHunting());
    }
    for (Checker checker : EnumSet.complementOf(neverOff)) {
      assertTrue(Features.CHECKS.contains(checker.check()), checker.check());
      Set<String> on = new TreeSet<>(Features.CHECKS);
      on.removeAll(checker.offWhileHunting());
      assertTrue(on.contains(checker.check()), checker.check());
      boolean toldWhatIsCommitted =
          checker == Checker.DURABILITY
              || checker == Checker.LEADER_COMPLETENESS
              || checker == Checker.HOSTING
              || checker == Checker.ONE_MOMENT
              || checker == Checker.SNAPSHOT_IMAGE
              || checker == Checker.STATE_DIGEST;
      assertEquals(toldWhatIsCommitted ? 2 : 1, on.size(), checker.check());
    }
  }

  @Test
  @Tag("check")
  void everyKindOfFaultBelongsToAFamily() {
    EnumSet<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    for (FaultFamily family : FaultFamily.values()) {
      kinds.addAll(family.kinds());
    }
    assertEquals(EnumSet.allOf(FaultKind.class), kinds);
  }
}
