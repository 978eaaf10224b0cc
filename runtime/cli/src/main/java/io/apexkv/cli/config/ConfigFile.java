package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * A YAML file with options for all nodes at its top, and for single nodes below {@code nodes}.
 * Values stay text, as on the command line: YAML's types would make {@code off} a boolean.
 */
final class ConfigFile {

  private static final String NODES = "nodes";
  private static final String EXAMPLE = "Write one option in each line, like 'memory: 4g'.";

  /** What word processors and web pages put in the place of quotes and spaces. */
  private static final Pattern PASTED =
      Pattern.compile("^[\u2018\u201C\u201E]|(?:^|(?<=:))[\u00A0\u200B]|[\u00A0\u200B]$");

  private final Path file;
  private final Map<String, SourcedValue> top = new HashMap<>();
  private final Map<Integer, Map<String, SourcedValue>> entries = new TreeMap<>();

  private ConfigFile(Path file) {
    this.file = file;
  }

  /**
   * Reads the whole file, also the entries of other nodes.
   *
   * @param names the options that it may have
   * @throws UserMistake with the line, if it has anything else
   */
  static ConfigFile read(Path file, List<String> names) {
    ConfigFile config = new ConfigFile(file);
    Node root = config.parse();
    if (root == null) {
      return config;
    }
    List<String> atTop = new ArrayList<>(names);
    atTop.add(NODES);
    List<String> inEntry = names.stream().filter(name -> !name.equals("id")).toList();
    for (NodeTuple pair : config.pairs(root)) {
      if (config.text(pair.getKeyNode()).equals(NODES)) {
        config.pairs(pair.getValueNode()).forEach(entry -> config.addEntry(entry, inEntry));
      } else {
        config.add(pair, atTop, config.top);
      }
    }
    return config;
  }

  /** The values for all nodes, by name. */
  Map<String, SourcedValue> top() {
    return top;
  }

  /**
   * The values for one node, by name; none if the file has no entries.
   *
   * @throws UserMistake if it has entries, but none for this id
   */
  Map<String, SourcedValue> entry(int node) {
    if (!entries.isEmpty() && !entries.containsKey(node)) {
      throw new UserMistake(
          "--id is " + node + ", but " + file + " has only the nodes " + entries.keySet() + ".",
          "Give one of these ids, or add an entry below 'nodes'.");
    }
    return entries.getOrDefault(node, Map.of());
  }

  private @Nullable Node parse() {
    String text = "";
    try {
      text = TextInput.withoutInvalid(TextInput.read(file, YamlText.MAX_CHARS));
      return YamlText.compose(text);
    } catch (MarkedYAMLException invalid) {
      throw new UserMistake(
          place(invalid.getProblemMark().getLine())
              + ": "
              + invalid.getProblem()
              + "."
              + noBreakSpace(text, invalid),
          "The file must be YAML. " + EXAMPLE);
    } catch (ReaderException control) {
      String before = text.substring(0, text.indexOf(control.getCodePoint()) + 1);
      throw new UserMistake(
          place((int) before.lines().count() - 1) + ": " + unusual(control.getCodePoint()) + ".",
          "Delete it. " + TextInput.SAVE_AS_UTF_8);
    } catch (YAMLException invalid) {
      throw unreadable(String.valueOf(invalid.getMessage()));
    } catch (IOException failed) {
      throw unreadable(FileProblem.of(failed));
    }
  }

  /** A sentence if a line up to the error has one, since it looks like a space. */
  private static String noBreakSpace(String text, MarkedYAMLException invalid) {
    List<String> lines = text.lines().toList();
    for (int i = Math.min(invalid.getProblemMark().getLine(), lines.size() - 1); i >= 0; i--) {
      if (lines.get(i).contains("\u00A0")) {
        return " Line " + (i + 1) + " has a no-break space; write a plain one.";
      }
    }
    return "";
  }

  private UserMistake unreadable(String why) {
    return new UserMistake(
        "--config is '" + file + "', which can't be read: " + why + ".", "Give a plain YAML file.");
  }

  private static String unusual(int character) {
    return "it has the character U+%04X (%s)".formatted(character, Character.getName(character));
  }

  private void addEntry(NodeTuple entry, List<String> names) {
    String id = text(entry.getKeyNode());
    if (!id.matches("[1-9]\\d{0,4}")) {
      throw invalid(
          entry.getKeyNode(),
          "'" + id + "' is not a node's id",
          "Below 'nodes', begin each entry with an id, like '1:'.");
    }
    Map<String, SourcedValue> values = new HashMap<>();
    pairs(entry.getValueNode()).forEach(pair -> add(pair, names, values));
    entries.put(Integer.parseInt(id), values);
  }

  private void add(NodeTuple pair, List<String> names, Map<String, SourcedValue> values) {
    Node key = pair.getKeyNode();
    String name = text(key);
    if (!names.contains(name)) {
      throw invalid(
          key,
          "'" + name + "' is not an option here",
          RemovedOptions.advice(name)
              .orElse("Did you mean '" + NearestName.to(name, names) + "'?"));
    }
    String text =
        pair.getValueNode() instanceof SequenceNode list
            ? list.getValue().stream().map(this::text).collect(Collectors.joining(","))
            : text(pair.getValueNode());
    if (text.isEmpty()) {
      throw invalid(key, "'" + name + "' has no value", "Give one, or delete the line.");
    }
    values.put(name, new SourcedValue(text, place(key.getStartMark().getLine())));
  }

  private List<NodeTuple> pairs(Node node) {
    if (!(node instanceof MappingNode mapping)) {
      if (node instanceof ScalarNode scalar) {
        requirePlainText(scalar);
      }
      throw invalid(node, "expected names with values", EXAMPLE);
    }
    Set<String> seen = new HashSet<>();
    for (NodeTuple pair : mapping.getValue()) {
      String name = text(pair.getKeyNode());
      if (!seen.add(name)) {
        throw invalid(pair.getKeyNode(), "'" + name + "' is given twice", "Delete one of them.");
      }
    }
    return mapping.getValue();
  }

  private String text(Node node) {
    if (!(node instanceof ScalarNode scalar)) {
      throw invalid(node, "expected a single value", EXAMPLE);
    }
    requirePlainText(scalar);
    return scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue(); // ~ and null
  }

  /** Another encoding does no harm in a comment, but a path would name another file. */
  private void requirePlainText(ScalarNode scalar) {
    String text = scalar.getValue();
    if (text.indexOf(TextInput.REPLACEMENT) >= 0) {
      throw invalid(scalar, "'" + text + "' is not UTF-8", TextInput.SAVE_AS_UTF_8);
    }
    Matcher pasted = PASTED.matcher(text);
    if (scalar.isPlain() && pasted.find()) {
      throw invalid(
          scalar,
          unusual(pasted.group().charAt(0)),
          "Write plain spaces and straight quotes. If you mean it, put the value in quotes.");
    }
  }

  private UserMistake invalid(Node node, String problem, String remedy) {
    return new UserMistake(place(node.getStartMark().getLine()) + ": " + problem + ".", remedy);
  }

  private String place(int linesBefore) {
    return file + ", line " + (linesBefore + 1);
  }
}
