package io.apexkv.kernel.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class MixTest {

  @Property
  void theHighHalfOfAProductIsThatOfTheJdk(@ForAll long a, @ForAll long b) {
    assertEquals(Math.unsignedMultiplyHigh(a, b), Mix.unsignedMultiplyHigh(a, b));
  }
}
