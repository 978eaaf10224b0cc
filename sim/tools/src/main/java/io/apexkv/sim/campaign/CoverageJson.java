package io.apexkv.sim.campaign;

import tools.jackson.core.JsonGenerator;

/** Writes the field {@code coverage}, for a stored summary and for {@code --json}. */
public final class CoverageJson {
  private CoverageJson() {}

  public static void write(JsonGenerator json, CoverageHistory coverage) {
    json.writeObjectPropertyStart("coverage");
    write(json, coverage.branches());
    json.writeObjectPropertyStart("packages");
    coverage
        .packages()
        .forEach(
            (name, branches) -> {
              json.writeObjectPropertyStart(name);
              write(json, branches);
              json.writeEndObject();
            });
    json.writeEndObject();
    json.writeArrayPropertyStart("samples");
    for (CoverageHistory.Sample sample : coverage.samples()) {
      json.writeStartObject();
      json.writeNumberProperty("elapsedNanos", sample.elapsedNanos());
      json.writeNumberProperty("coveredBranches", sample.branches());
      json.writeNumberProperty("states", sample.states());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, CoverageHistory.Branches branches) {
    json.writeNumberProperty("coveredBranches", branches.covered());
    json.writeNumberProperty("totalBranches", branches.total());
  }
}
