package io.apexkv.cli.config;

import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The options of a node from all sources. To picocli, environment and file are defaults. */
public final class NodeConfig implements IDefaultValueProvider {

  private static final Set<String> ACTIONS = Set.of("help", "version", "print-config");
  private static final String COMMAND_LINE = "command line";
  private static final String MACHINE = "the size of this machine";
  private static final String CONFIG = "config";
  private static final String DATA_DIR = "data-dir";

  private final List<OptionSpec> options;
  private final Map<String, SourcedValue> values = new TreeMap<>();
  private final ValueExpander expander;

  /** Options that a source has set, even if only to an unset variable. */
  private final Set<String> decided = new HashSet<>();

  private NodeConfig(
      List<OptionSpec> options, Map<String, String> environment, Consumer<String> warnings) {
    this.options = options;
    this.expander = new ValueExpander(environment, warnings);
  }

  /**
   * Sets the options that a parsed command line lacks.
   *
   * @throws UserMistake if environment or file has an unknown name or a value of the wrong type
   */
  public static NodeConfig complete(CommandLine command, Map<String, String> environment) {
    return complete(command, environment, MachineMemory.detect());
  }

  /** The same on a given machine. */
  public static NodeConfig complete(
      CommandLine command, Map<String, String> environment, MachineMemory machine) {
    NodeConfig config =
        new NodeConfig(
            command.getCommandSpec().options().stream()
                .filter(option -> !ACTIONS.contains(name(option)))
                .toList(),
            environment,
            warning -> Paragraph.warn(command.getErr(), warning));
    ParseResult parsed = command.getParseResult();
    config.collect(parsed, environment);
    machine
        .smallerDefault()
        .ifPresent(size -> config.values.putIfAbsent("memory", new SourcedValue(size, MACHINE)));
    List<String> all = parsed.originalArgs();
    List<String> own = all.subList(all.indexOf(command.getCommandName()) + 1, all.size());
    try {
      command.setDefaultValueProvider(config).parseArgs(own.toArray(String[]::new));
    } catch (ParameterException wrong) {
      throw config.withSources(
          new UserMistake(wrong.getMessage() + ".", "See 'apex node --help'."));
    }
    return config;
  }

  /** Goes through the sources, the strongest first. */
  private void collect(ParseResult parsed, Map<String, String> environment) {
    for (OptionSpec option : options) {
      if (parsed.hasMatchedOption(option)) {
        String text = String.join(",", option.originalStringValues());
        values.put(name(option), new SourcedValue(text, COMMAND_LINE));
        decided.add(name(option));
      }
    }
    List<String> names = options.stream().map(NodeConfig::name).toList();
    Map<String, SourcedValue> variables = NodeVariables.read(environment, names);
    variables.forEach(this::addIfAbsent);
    SourcedValue path = values.get(CONFIG);
    if (path == null) {
      return;
    }
    ConfigFile file =
        ConfigFile.read(
            PathConverter.of(path.text()),
            names.stream().filter(name -> !name.equals(CONFIG)).toList());
    SourcedValue typedId =
        parsed.hasMatchedOption("--id") ? null : variables.getOrDefault("id", file.top().get("id"));
    if (typedId != null) {
      addIfAbsent("id", typedId);
    }
    SourcedValue id = values.get("id");
    if (id != null && id.text().strip().matches("\\d{1,9}")) { // picocli refuses any other
      Map<String, SourcedValue> entry = file.entry(Integer.parseInt(id.text().strip()));
      entry.forEach(this::addIfAbsent);
      if (typedId != null && typedId.text().contains("${") && entry.containsKey(DATA_DIR)) {
        requireOneDataDirectory(entry.get(DATA_DIR), file.top().get(DATA_DIR));
      }
    }
    file.top().forEach(this::addIfAbsent);
  }

  /** A node with an id in <code>${...}</code> may have its data in the file's top directory. */
  private void requireOneDataDirectory(SourcedValue ofEntry, @Nullable SourcedValue ofTop) {
    SourcedValue chosen = values.get(DATA_DIR);
    if (ofTop == null || chosen == null || !chosen.source().equals(ofEntry.source())) {
      return;
    }
    String top = expander.expand(option(DATA_DIR), ofTop);
    if (top != null && !top.equals(chosen.text()) && FileProblem.mayExist(Path.of(top))) {
      throw new UserMistake(
          "%s: data-dir is '%s', but '%s' of %s exists, and may hold this node's data."
              .formatted(ofEntry.source(), chosen.text(), top, ofTop.source()),
          "Delete the data-dir that this node does not use, or give --data-dir.");
    }
  }

  private OptionSpec option(String name) {
    return options.stream().filter(each -> name(each).equals(name)).findAny().orElseThrow();
  }

  private void addIfAbsent(String name, SourcedValue value) {
    if (decided.add(name)) {
      String text = expander.expand(option(name), value);
      if (text != null) {
        values.put(name, new SourcedValue(text, value.source()));
      }
    }
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    SourcedValue value = argument instanceof OptionSpec option ? values.get(name(option)) : null;
    return value == null || value.source().equals(COMMAND_LINE)
        ? null
        : ValueExpander.escape(value.text());
  }

  /** Whether any source has an option, such as "--id". */
  public boolean has(String option) {
    return values.containsKey(option.substring(2));
  }

  /** Adds to a mistake where the options that it names were set, if not on the command line. */
  public UserMistake withSources(UserMistake mistake) {
    StringBuilder sources = new StringBuilder();
    values.forEach(
        (name, value) -> {
          boolean isNamed =
              Pattern.compile("--" + name + "(?![\\w-])").matcher(mistake.paragraph()).find();
          if (isNamed && !value.source().equals(COMMAND_LINE)) {
            sources.append(" --" + name + " comes from " + value.source() + ".");
          }
        });
    return sources.isEmpty()
        ? mistake
        : new UserMistake(mistake.exitCode(), mistake.paragraph(), sources.substring(1));
  }

  /** Each option with its source and value. */
  public List<String> table() {
    Table table = new Table().left("OPTION").left("FROM").left("VALUE");
    for (OptionSpec option : options) {
      SourcedValue value =
          values.getOrDefault(name(option), new SourcedValue(defaultOf(option), "default"));
      table.row(List.of(Cell.of(name(option)), Cell.of(value.source()), Cell.of(value.text())));
    }
    return table.lines(false, Integer.MAX_VALUE);
  }

  /** A dash if there is none, or if it follows from other options. */
  private static String defaultOf(OptionSpec option) {
    String declared = option.defaultValue();
    return declared == null ? "-" : declared;
  }

  private static String name(OptionSpec option) {
    return option.longestName().substring(2);
  }
}
