package io.apexkv.admin;

import java.net.ProtocolException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How a node was started, from its reply to Redis' INFO. A node of 0.3.0 lacks some fields.
 *
 * @param fields by their names without {@code apexkv_}
 */
public record NodeInfo(Map<String, String> fields) {

  /** Stands for a node that has not replied, where that is harmless. */
  public static final NodeInfo UNKNOWN = new NodeInfo(Map.of());

  /**
   * @throws ProtocolException if the text is not a node's reply to INFO
   */
  static NodeInfo parse(String reply) throws ProtocolException {
    Map<String, String> fields = new HashMap<>();
    for (String line : reply.lines().toList()) {
      int colon = line.indexOf(':');
      if (line.startsWith("apexkv_") && colon > 0) {
        fields.put(line.substring("apexkv_".length(), colon), line.substring(colon + 1));
      }
    }
    if (fields.isEmpty()) {
      throw new ProtocolException("the reply is not that of a node");
    }
    return new NodeInfo(fields);
  }

  /** Empty if the node lacks the field. */
  public String get(String name) {
    return fields.getOrDefault(name, "");
  }

  public boolean is(String name, String value) {
    return get(name).equals(value);
  }

  /** The elements of a field with commas. */
  public List<String> list(String name) {
    return get(name).isEmpty() ? List.of() : List.of(get(name).split(",", -1));
  }
}
