package io.apexkv.sim.shrink;

/**
 * Leaves out lines that are needed only because of the random choices of this seed. With those of
 * another seed, the rest may be enough.
 */
final class OtherLuck implements Pass {

  private static final int OTHER_SEEDS = 3;

  @Override
  public String name() {
    return "other random choices";
  }

  @Override
  public void shrink(Trials trials) {
    FewerLines.shrink(trials, lines -> trials.acceptsWithAnyLuck(lines, OTHER_SEEDS));
  }
}
