package io.apexkv.sim.campaign;

import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.search.Corpus;
import io.apexkv.sim.search.Feedback;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads and writes a {@link CampaignSummary} as JSON. Later releases must still read each format.
 *
 * <p>One changed digit could count seeds that never ran, so the file has a checksum. It covers the
 * values, so white space and field order do not matter.
 */
final class SummaryFile {

  private static final long FORMAT = 1;
  private static final String CHECKSUM = "checksum";
  private static final String UNFINISHED = "unfinished";
  private static final String CORPUS = "corpus";
  private static final String RECIPE = "recipe";
  private static final JsonFactory JSON = new JsonFactory();

  private SummaryFile() {}

  static String write(CampaignSummary summary) {
    Facts json = values(summary);
    long checksum = parse(json.json().getBytes(StandardCharsets.UTF_8)).checksum();
    return json.add(CHECKSUM, checksum).json() + "\n";
  }

  private static Facts values(CampaignSummary summary) {
    Totals totals = summary.totals();
    Facts json =
        new Facts()
            .add("format", FORMAT)
            .add("build", summary.build().fingerprint())
            .add("commit", summary.build().commit())
            .add("classPath", summary.build().classPath())
            .add("options", summary.options())
            .add("elapsedNanos", summary.elapsedNanos());
    if (summary.isUnfinished()) {
      json.add(UNFINISHED, 1);
    }
    json.add("seeds", totals.seeds.toString()).add("failed", totals.failed.toString());
    json.add("undecided", totals.undecided.toString());
    totals.tables.forEach(json.object("tables")::addMap);
    json.add("marks", totals.marks.values().stream().map(SummaryFile::json).toList());
    json.add("failures", totals.failures.values().stream().map(SummaryFile::json).toList());
    if (!totals.coverage.isEmpty()) {
      json.add(CORPUS, totals.corpus.entries().stream().map(SummaryFile::json).toList());
      json.add("coverage", CoverageJson.of(totals.coverage));
    }
    return json;
  }

  private static Facts json(MarkTally tally) {
    Facts json = new Facts().add("label", tally.label()).add("story", tally.story());
    json.add("requiredFrom", tally.requiredFrom()).add("enabled", tally.enabled());
    return json.add("runs", tally.runs()).add("hits", tally.hits());
  }

  private static Facts json(FailedSeed failure) {
    Facts json = new Facts().add("seed", failure.seed()).add("check", failure.check());
    json.add("message", failure.message()).add("event", failure.event());
    json.add("timeNanos", failure.timeNanos()).add("traceHash", failure.traceHash());
    json.add("events", failure.events()).add("simulatedNanos", failure.simulatedNanos());
    return failure.recipe().isEmpty() ? json : json.add(RECIPE, failure.recipe());
  }

  private static Facts json(Corpus.Entry entry) {
    Facts json = new Facts().add(RECIPE, entry.recipe()).add("cost", entry.cost());
    json.add("targets", Base64.getEncoder().encodeToString(entry.targets().toByteArray()));
    return json.add("sightings", entry.sightings().stream().map(SummaryFile::json).toList());
  }

  private static Facts json(Feedback.Sighting at) {
    return new Facts()
        .add("state", at.state())
        .add("node", at.node())
        .add("atMicros", at.atMicros());
  }

  /**
   * @param name the file name, for messages
   * @throws CampaignRefused if the file is corrupt, or from a later release
   */
  static CampaignSummary read(String name, byte[] bytes) {
    try {
      if (bytes.length == 0) {
        throw new IllegalArgumentException("it is empty");
      }
      Value file = parse(bytes);
      long format = file.get("format").number();
      if (format != FORMAT) {
        throw new CampaignRefused(
            name + " has the format " + format + ", expected " + FORMAT + ". Use a newer ApexKV");
      }
      if (file.get(CHECKSUM).number() != file.checksum()) {
        throw new IllegalArgumentException("its values do not match its checksum");
      }
      return new CampaignSummary(
          new BuildIdentity(
              file.get("build").text(), file.get("commit").text(), file.get("classPath").text()),
          file.get("options").list().stream().map(Value::text).toList(),
          totals(file),
          file.get("elapsedNanos").number(),
          file.names().contains(UNFINISHED));
    } catch (JacksonException | IllegalArgumentException damage) {
      String why = damage instanceof JacksonException ? "it is not JSON" : damage.getMessage();
      throw new CampaignRefused(
          name + " is damaged: " + why + ". Restore it from a copy, or use another folder");
    }
  }

  private static Totals totals(Value file) {
    Totals totals = new Totals();
    totals.seeds.addAll(SeedSet.parse(file.get("seeds").text()));
    totals.failed.addAll(SeedSet.parse(file.get("failed").text()));
    totals.undecided.addAll(SeedSet.parse(file.get("undecided").text()));
    Value tables = file.get("tables");
    for (String table : tables.names()) {
      Value counts = tables.get(table);
      for (String name : counts.names()) {
        totals.count(table, Map.of(name, counts.get(name).number()));
      }
    }
    for (Value mark : file.get("marks").list()) {
      MarkTally tally =
          new MarkTally(
              mark.get("label").text(),
              mark.get("story").text(),
              (int) mark.get("requiredFrom").number(),
              mark.get("enabled").number(),
              mark.get("runs").number(),
              mark.get("hits").number());
      totals.marks.put(tally.label(), tally);
    }
    for (Value failure : file.get("failures").list()) {
      totals.fail(
          new FailedSeed(
              failure.get("seed").number(),
              failure.get("check").text(),
              failure.get("message").text(),
              failure.get("event").number(),
              failure.get("timeNanos").number(),
              failure.get("traceHash").number(),
              failure.get("events").number(),
              failure.get("simulatedNanos").number(),
              "",
              failure.names().contains(RECIPE) ? failure.get(RECIPE).text() : ""));
    }
    if (file.names().contains(CORPUS)) {
      totals.corpus.addAll(file.get(CORPUS).list().stream().map(SummaryFile::entry).toList());
      totals.coverage = coverage(file.get("coverage"));
    }
    return totals;
  }

  private static Corpus.Entry entry(Value entry) {
    List<Feedback.Sighting> sightings = new ArrayList<>();
    for (Value each : entry.get("sightings").list()) {
      sightings.add(
          new Feedback.Sighting(
              (int) each.get("state").number(),
              (int) each.get("node").number(),
              (int) each.get("atMicros").number()));
    }
    BitSet targets = BitSet.valueOf(Base64.getDecoder().decode(entry.get("targets").text()));
    return new Corpus.Entry(
        entry.get(RECIPE).text(), entry.get("cost").number(), targets, sightings);
  }

  private static CoverageHistory coverage(Value coverage) {
    SortedMap<String, CoverageHistory.Branches> packages = new TreeMap<>();
    for (String name : coverage.get("packages").names()) {
      Value each = coverage.get("packages").get(name);
      packages.put(
          name,
          new CoverageHistory.Branches(
              each.get("coveredBranches").number(), each.get("totalBranches").number()));
    }
    List<CoverageHistory.Sample> samples = new ArrayList<>();
    for (Value each : coverage.get("samples").list()) {
      samples.add(
          new CoverageHistory.Sample(
              each.get("elapsedNanos").number(),
              each.get("coveredBranches").number(),
              each.get("states").number()));
    }
    return new CoverageHistory(packages, samples);
  }

  private static Value parse(byte[] bytes) {
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), bytes)) {
      Value file = new Value("the file", parse(json, json.nextToken()));
      if (json.nextToken() != null) {
        throw new IllegalArgumentException("more follows after the summary");
      }
      return file;
    }
  }

  /** The value that begins with a token: a map, a list, a long, a string, or null for others. */
  private static @Nullable Object parse(JsonParser json, @Nullable JsonToken token) {
    if (token == JsonToken.START_OBJECT) {
      Map<String, @Nullable Object> fields = new TreeMap<>();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        fields.put(name, parse(json, json.nextToken()));
      }
      return fields;
    }
    if (token == JsonToken.START_ARRAY) {
      List<@Nullable Object> items = new ArrayList<>();
      for (JsonToken next = json.nextToken();
          next != JsonToken.END_ARRAY;
          next = json.nextToken()) {
        items.add(parse(json, next));
      }
      return items;
    }
    if (token == JsonToken.VALUE_NUMBER_INT) {
      return json.getLongValue();
    }
    return token == JsonToken.VALUE_STRING ? json.getString() : null;
  }

  /** A parsed value that knows its name, for the message if it is not what is expected. */
  private record Value(String name, @Nullable Object content) {

    Value get(String field) {
      return new Value("'" + field + "'", as(Map.class).get(field));
    }

    List<String> names() {
      Map<?, ?> fields = as(Map.class);
      return fields.keySet().stream().map(Object::toString).toList();
    }

    List<Value> list() {
      List<?> items = as(List.class);
      return items.stream().map(item -> new Value("an item of " + name, item)).toList();
    }

    /** The CRC of an object's other fields, in the string form specified for maps and lists. */
    long checksum() {
      Map<?, ?> fields = as(Map.class);
      Map<?, ?> others = new TreeMap<>(fields);
      others.remove(CHECKSUM);
      CRC32C sum = new CRC32C();
      sum.update(others.toString().getBytes(StandardCharsets.UTF_8));
      return sum.getValue();
    }

    long number() {
      return as(Long.class);
    }

    String text() {
      return as(String.class);
    }

    private <T> T as(Class<T> type) {
      if (content == null || !type.isInstance(content)) {
        throw new IllegalArgumentException(name + " is missing or of the wrong type");
      }
      return type.cast(content);
    }
  }
}
