package io.apexkv.cli.config;

import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Parses a configuration file of bounded size. SnakeYAML limits nesting and the number of aliases
 * for collections, but not the size to which aliases expand.
 */
public final class YamlText {

  /** The limit of a file, also with its aliases expanded. */
  public static final int MAX_CHARS = 1 << 20;

  private YamlText() {}

  /**
   * The document's root; null if it is empty.
   *
   * @throws YAMLException if it is invalid, or beyond a limit
   */
  public static @Nullable Node compose(String text) {
    Node root = new Yaml().compose(new StringReader(text));
    Deque<Node> open = new ArrayDeque<>(Stream.ofNullable(root).toList());
    long chars = 0;
    while (!open.isEmpty()) {
      Node node = open.pop();
      List<Node> children = children(node);
      open.addAll(children);
      chars += node instanceof ScalarNode scalar ? scalar.getValue().length() : children.size();
      if (chars > MAX_CHARS) {
        throw new YAMLException("its aliases expand to more than " + MAX_CHARS + " characters");
      }
    }
    return root;
  }

  private static List<Node> children(Node node) {
    return switch (node) {
      case SequenceNode list -> list.getValue();
      case MappingNode map ->
          map.getValue().stream()
              .flatMap(pair -> Stream.of(pair.getKeyNode(), pair.getValueNode()))
              .toList();
      default -> List.of();
    };
  }
}
