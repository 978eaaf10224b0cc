package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Luck;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A seed and its swarm testing options, which together determine a simulation plan.
 *
 * @param wanted the requested options, of which some may {@linkplain Exclusions exclude} others
 */
public record SwarmConfig(long seed, List<SwarmOption> wanted, PlanOverrides overrides) {
  public SwarmConfig {
    wanted = wanted.stream().distinct().sorted().toList();
  }

  /** A configuration with exactly these options. */
  public static SwarmConfig of(long seed, SwarmOption... options) {
    return new SwarmConfig(seed, List.of(options), PlanOverrides.NONE);
  }

  /** The configuration of a plain seed, which has the seed's {@link Profile}. */
  public static SwarmConfig plain(long seed) {
    return Profile.of(seed).config(seed);
  }

  /** The configuration for the flags of {@code apex sim}. Each flag implies a mixed plan. */
  public static SwarmConfig withFlags(
      long seed, boolean membership, boolean features, boolean keyspaces) {
    SwarmConfig swarm = membership || features || keyspaces ? drawn(seed) : plain(seed);
    swarm = membership ? swarm.with(SwarmOption.MEMBERSHIP) : swarm;
    swarm = features ? swarm.with(SwarmOption.TRANSACTIONS, SwarmOption.EVERY_ACTIVITY) : swarm;
    return keyspaces ? swarm.with(SwarmOption.KEYSPACES) : swarm;
  }

  /** A mixed configuration, with the options that the seed picks at random. */
  public static SwarmConfig drawn(long seed) {
    Prng prng = Planner.section(new Luck(seed), 78);
    List<SwarmOption> drawn = new ArrayList<>();
    for (SwarmOption option : SwarmOption.values()) {
      // These sections leave their options out of the seeds that tests and the manual quote.
      Prng source =
          switch (option) {
            case HISTORY -> Planner.section(new Luck(seed), 609);
            case CROSS_PARTITION -> Planner.section(new Luck(seed), 1114);
            default -> prng;
          };
      if (source.chance(option.percent(), 100)) {
        drawn.add(option);
      }
    }
    return new SwarmConfig(seed, drawn, PlanOverrides.NONE);
  }

  /** A copy with these options added. */
  public SwarmConfig with(SwarmOption... more) {
    return new SwarmConfig(
        seed, Stream.concat(wanted.stream(), Stream.of(more)).toList(), overrides);
  }

  /** A copy with these options removed. */
  public SwarmConfig without(SwarmOption... fewer) {
    return new SwarmConfig(
        seed, wanted.stream().filter(each -> !List.of(fewer).contains(each)).toList(), overrides);
  }

  /** Whether an option is requested, and not excluded. */
  public boolean has(SwarmOption option) {
    return wanted.contains(option) && Exclusions.allow(option, this);
  }

  /** The source of the random draws for one part of the plan. */
  Luck luckOf(PlanParameter part) {
    return new Luck(overrides.valueOr(part, seed));
  }

  boolean changesCluster() {
    return has(SwarmOption.MEMBERSHIP) || has(SwarmOption.LOST_MAJORITY);
  }

  boolean hasFewChunks() {
    return has(SwarmOption.FULL_MEMORY) || has(SwarmOption.UNEVEN_MEMORY);
  }
}
