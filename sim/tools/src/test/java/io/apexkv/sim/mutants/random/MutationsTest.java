package io.apexkv.sim.mutants.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MutationsTest {
  private final Mutations mutations =
      new Mutations(
          List.of(KeptFrames.class.getName(), ErrorWord.class.getName(), Member.class.getName()));
  private final List<Mutation> all = mutations.sample(mutations.size(), 1);

  @Test
  void largerSampleExtendsSmallerOne() {
    assertEquals(all.subList(0, 10), mutations.sample(10, 1));
    assertNotEquals(all.subList(0, 10), mutations.sample(10, 2));
    assertEquals(mutations.size(), all.stream().map(Mutation::id).distinct().count());
  }

  @Test
  void everyMutationIsEquallyLikely() {
    Map<String, Integer> draws = new TreeMap<>();
    for (int seed = 0; seed < 400; seed++) {
      mutations
          .sample(mutations.size() / 2, seed)
          .forEach(each -> draws.merge(each.id(), 1, Integer::sum));
    }
    assertEquals(mutations.size(), draws.size());
    assertTrue(
        draws.values().stream().allMatch(count -> count > 140 && count < 260), draws::toString);
  }

  @Test
  void generatedMethodsAndUnchangedConstantsAreLeftOut() {
    Set<String> generated = Set.of("values", "valueOf", "hashCode", "node");
    assertTrue(all.stream().noneMatch(each -> generated.contains(each.details().getMethod())));
    assertEquals(
        List.of("replaced boolean return with false for KeptFrames::hasRoom"),
        all.stream()
            .filter(each -> each.source().equals("return true;"))
            .map(Mutation::change)
            .toList());
  }

  @Test
  void labelsExcuseOnlyMutantsThatWereNotKilled() {
    Labels labels =
        new Labels("# comment\n" + all.get(0).id() + " wrong\r\n" + all.get(1).id() + " right\n");
    List<MutantResult> results =
        List.of(
            new MutantResult(
                all.get(0), Optional.of(new MutantResult.Killer("plan", "check", "")), 1, 1, 0, 0),
            new MutantResult(all.get(1), Optional.empty(), 1, 1, 0, 0),
            new MutantResult(all.get(2), Optional.empty(), 0, 0, 0, 0));

    assertEquals(new Score(1, 1, 1, 1), Score.of(results, labels));
    assertThrows(IllegalArgumentException.class, () -> new Labels(all.get(0).id()));
  }
}
