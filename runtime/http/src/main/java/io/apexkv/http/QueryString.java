package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** The parameters of a request. ISO 8859-1 leaves every byte of their values as it is. */
final class QueryString {

  static final String KEYSPACE = "keyspace";

  private final Map<String, String> values = new LinkedHashMap<>();

  /**
   * Refuses what it does not know: a mistyped parameter must not be ignored. Only {@code
   * keyspace=default} is known everywhere.
   */
  QueryString(HttpCall call, String... known) throws HttpRefusal {
    if (call.uri().getRawFragment() != null) {
      throw HttpRefusal.malformed("The URL has a #. In a key, write it as %23.");
    }
    if (namesQuorumKeyspace(call) && !List.of(known).contains(KEYSPACE)) {
      throw HttpRefusal.onlyInDefaultKeyspace("watches");
    }
    for (Parameter parameter : parameters(call)) {
      String name = parameter.name();
      if (!List.of(known).contains(name) && !name.equals(KEYSPACE)) {
        throw HttpRefusal.malformed(
            "The parameter '%s' is unknown here, expected %s. In a key, write ? as %%3F and & as %%26."
                .formatted(name, known.length == 0 ? "none" : String.join(", ", known)));
      }
      if (values.put(name, parameter.value()) != null) {
        throw HttpRefusal.malformed("The parameter " + name + " is repeated. Give it once.");
      }
    }
  }

  private record Parameter(String name, String value) {
    static Parameter of(String escaped) {
      String[] parts = escaped.split("=", 2);
      return new Parameter(
          URLDecoder.decode(parts[0], ISO_8859_1),
          parts.length == 1 ? "" : URLDecoder.decode(parts[1], ISO_8859_1));
    }
  }

  /** Libraries that build URLs leave a ? or an & with nothing behind it. */
  private static List<Parameter> parameters(HttpCall call) {
    String query = call.uri().getRawQuery();
    return query == null
        ? List.of()
        : Arrays.stream(query.split("&", -1))
            .filter(part -> !part.isEmpty())
            .map(Parameter::of)
            .toList();
  }

  /** The keyspace that a request names, unless that is the default one. */
  static Optional<String> quorumKeyspace(HttpCall call) {
    return parameters(call).stream()
        .filter(parameter -> parameter.name().equals(KEYSPACE))
        .map(Parameter::value)
        .filter(name -> !name.equals(KeyspaceSettings.DEFAULT_NAME))
        .findFirst();
  }

  /** Whether a request names any keyspace but the default one. */
  static boolean namesQuorumKeyspace(HttpCall call) {
    return quorumKeyspace(call).isPresent();
  }

  /** The name of the quorum keyspace. */
  String keyspace() throws HttpRefusal {
    String name = values.getOrDefault(KEYSPACE, "");
    try {
      ClientRequest.checkKeyspace(name);
    } catch (IllegalArgumentException noName) {
      throw invalid(KEYSPACE, "1 to 32 ASCII letters, digits, '-' and '_'");
    }
    return name;
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** Whether a parameter is there that needs no value. */
  boolean flag(String name) throws HttpRefusal {
    return matching(name, "(true)?", "no value, or true") != null;
  }

  /**
   * The value of a parameter; null if it is absent.
   *
   * @param expected the pattern in words
   */
  @Nullable
  String matching(String name, String pattern, String expected) throws HttpRefusal {
    String value = values.get(name);
    if (value != null && !value.matches(pattern)) {
      throw invalid(name, expected);
    }
    return value;
  }

  HttpRefusal invalid(String name, String expected) {
    return HttpRefusal.malformed(
        "The parameter " + name + " is '" + values.get(name) + "', expected " + expected + ".");
  }

  /** A key, or the first bytes of one. Empty if the parameter is absent. */
  byte[] key(String name) throws HttpRefusal {
    byte[] key = values.getOrDefault(name, "").getBytes(ISO_8859_1);
    if (key.length > Limits.MAX_KEY_BYTES) {
      throw HttpRefusal.tooLong("The parameter " + name, key.length);
    }
    return key;
  }

  /** The same parameters, escaped, with this key as the value of one. */
  String with(String name, byte[] key) {
    Map<String, String> changed = new LinkedHashMap<>(values);
    changed.put(name, new String(key, ISO_8859_1));
    StringJoiner text = new StringJoiner("&");
    changed.forEach(
        (each, value) ->
            text.add(value.isEmpty() ? each : each + "=" + URLEncoder.encode(value, ISO_8859_1)));
    return text.toString();
  }
}
