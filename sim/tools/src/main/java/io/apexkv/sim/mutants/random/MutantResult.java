package io.apexkv.sim.mutants.random;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.core.JsonGenerator;

/**
 * The result of the hunt for one random mutant.
 *
 * @param coveringPlans plans that execute the mutated line
 * @param runs completed runs of the mutant
 * @param changedTraces covering plans that passed, but with another trace than without the mutation
 */
public record MutantResult(
    Mutation mutation,
    Optional<Killer> killer,
    int coveringPlans,
    int runs,
    int changedTraces,
    long cpuMillis) {
  /** A plan that fails a check with the mutation, and passes without it. */
  public record Killer(String plan, String check, String message) {}

  /** How a hunt ended. */
  public enum Status {
    KILLED,
    SURVIVED,
    UNREACHED;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Status status() {
    return killer.isPresent()
        ? Status.KILLED
        : coveringPlans > 0 ? Status.SURVIVED : Status.UNREACHED;
  }

  static MutantResult of(Mutation mutation, Map<String, String> fields) {
    UnaryOperator<String> field = name -> fields.getOrDefault(name, "");
    return new MutantResult(
        mutation,
        Optional.ofNullable(fields.get("check"))
            .map(check -> new Killer(field.apply("plan"), check, field.apply("message"))),
        Integer.parseInt(field.apply("coveringPlans")),
        Integer.parseInt(field.apply("runs")),
        Integer.parseInt(field.apply("changedTraces")),
        Long.parseLong(field.apply("cpuMillis")));
  }

  /** Writes the properties of a JSON object. */
  public void write(JsonGenerator json) {
    json.writeStringProperty("id", mutation.id());
    json.writeStringProperty("file", mutation.file());
    json.writeNumberProperty("line", mutation.line());
    json.writeStringProperty("source", mutation.source());
    json.writeStringProperty("change", mutation.change());
    json.writeStringProperty("status", status().label());
    json.writeNumberProperty("coveringPlans", coveringPlans);
    json.writeNumberProperty("runs", runs);
    json.writeNumberProperty("changedTraces", changedTraces);
    json.writeNumberProperty("cpuMillis", cpuMillis);
    if (killer.isPresent()) {
      json.writeStringProperty("plan", killer.get().plan());
      json.writeStringProperty("check", killer.get().check());
      json.writeStringProperty("message", killer.get().message());
    }
  }
}
