package io.apexkv.sim.plan;

import io.apexkv.sim.plan.PlanOverrides.Injection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text form of a {@link SwarmConfig}. A <em>variant</em> has its options and overrides, such as
 * {@code options=history+tables,faults=crash,groups=2}. A <em>recipe</em> is a seed, a space and a
 * variant.
 */
public final class Variants {
  /** The start of the field that names a {@link Profile}. Without it, a variant is mixed. */
  public static final String FOCUS = "focus=";

  private static final int MAX_NODE = 9;

  private Variants() {}

  public static String recipe(SwarmConfig config) {
    return config.seed() + " " + variant(config);
  }

  public static String variant(SwarmConfig config) {
    PlanOverrides overrides = config.overrides();
    List<String> fields = new ArrayList<>();
    if (overrides.profile() != Profile.MIXED) {
      fields.add(FOCUS + label(overrides.profile()));
    }
    fields.add("options=" + labels(config.wanted(), "+"));
    overrides.clients().ifPresent(clients -> fields.add("clients=" + labels(clients, "+")));
    overrides.faults().ifPresent(faults -> fields.add("faults=" + labels(faults, "+")));
    overrides.values().forEach((parameter, value) -> fields.add(label(parameter) + "=" + value));
    for (Injection each : overrides.injections()) {
      fields.add(
          "inject="
              + label(each.kind())
              + ":"
              + each.node()
              + ":"
              + each.atMicros()
              + ":"
              + each.millis());
    }
    return String.join(",", fields);
  }

  /** Parses the result of {@link #recipe}. */
  public static SwarmConfig parseRecipe(String recipe) {
    int space = recipe.indexOf(' ');
    return parse(Long.parseLong(recipe.substring(0, space)), recipe.substring(space + 1));
  }

  /**
   * Parses a variant. The seed decides whatever the variant leaves out.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static SwarmConfig parse(long seed, String variant) {
    Profile profile = profileOf(variant);
    SwarmConfig drawn = profile.config(seed);
    List<SwarmOption> options = drawn.wanted();
    SortedMap<PlanParameter, Integer> values = new TreeMap<>(drawn.overrides().values());
    Optional<List<FaultKind>> faults = drawn.overrides().faults();
    Optional<List<ExtraWorkload>> clients = drawn.overrides().clients();
    List<Injection> injections = new ArrayList<>();
    for (String field : variant.split(",", -1)) {
      String[] parts = field.split("=", -1);
      if (parts.length != 2) {
        throw invalid(field, "NAME=VALUE, such as groups=2");
      }
      switch (parts[0]) {
        case "focus" -> {}
        case "options" -> options = listOf(parts[1], List.of(SwarmOption.values()));
        case "faults" -> faults = Optional.of(listOf(parts[1], Planner.SWARM_FAULTS));
        case "clients" -> clients = Optional.of(listOf(parts[1], ExtraWorkload.DRAWN));
        case "inject" -> injections.add(injection(parts[1]));
        default -> {
          PlanParameter parameter =
              oneOf(
                  parts[0],
                  List.of(PlanParameter.values()),
                  "focus, options, clients, faults, inject, ");
          values.put(parameter, number(parts[1], parameter.min(), parameter.max()));
        }
      }
    }
    return new SwarmConfig(
        seed, options, new PlanOverrides(profile, values, faults, clients, injections));
  }

  private static Profile profileOf(String variant) {
    Profile profile = Profile.MIXED;
    for (String field : variant.split(",", -1)) {
      if (field.startsWith(FOCUS)) {
        profile = oneOf(field.substring(FOCUS.length()), List.of(Profile.values()), "");
      }
    }
    return profile;
  }

  private static Injection injection(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length != 4) {
      throw invalid(text, "FAULT:NODE:START_US:LENGTH_MS");
    }
    return new Injection(
        oneOf(parts[0], Injection.KINDS, ""),
        number(parts[1], 1, MAX_NODE),
        number(parts[2], 0, PlanParameter.FAULT_MS.max() * 1000),
        number(parts[3], 1, Injection.MAX_MILLIS));
  }

  private static int number(String text, int min, int max) {
    int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
    if (number < min || number > max) {
      throw invalid(text, "a number from " + min + " to " + max);
    }
    return number;
  }

  private static <E extends Enum<E>> List<E> listOf(String text, List<E> known) {
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split("\\+", -1)).map(word -> oneOf(word, known, "")).toList();
  }

  private static <E extends Enum<E>> E oneOf(String word, List<E> known, String alsoKnown) {
    return known.stream()
        .filter(each -> label(each).equals(word))
        .findFirst()
        .orElseThrow(() -> invalid(word, "one of " + alsoKnown + labels(known, ", ")));
  }

  private static String labels(List<? extends Enum<?>> constants, String separator) {
    return constants.stream().map(Variants::label).collect(Collectors.joining(separator));
  }

  private static String label(Enum<?> constant) {
    return FaultKind.labelOf(constant.name());
  }

  private static IllegalArgumentException invalid(String found, String expected) {
    return new IllegalArgumentException(
        "found '" + found + "' in the variant, expected " + expected);
  }
}
