package io.apexkv.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UnsavedSettingsTest {

  @Test
  void fiveCopiesAreNamedBecauseARestoreMayHaveFewerFounders() {
    assertEquals(List.of("server policy --copies 5"), ofFounders(5));
    assertEquals(List.of(), ofFounders(3));
  }

  private static List<String> ofFounders(int count) {
    List<Member> founders =
        IntStream.rangeClosed(1, count).mapToObj(id -> new Member(id, "a:" + id)).toList();
    return UnsavedSettings.of(ClusterMap.ofFounders(founders, 1));
  }
}
