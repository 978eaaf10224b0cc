package io.apexkv.cli.process;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * One port for each node, in the order of the nodes.
 *
 * @param ports 1 to 65,535 each, all different
 */
public record PortList(List<Integer> ports) {

  /** The default port of the first node. */
  static final int FIRST_PORT = 7001;

  private static final int LAST = 65_535;

  public PortList {
    ports = List.copyOf(ports);
  }

  /** {@code count} ports from {@code first} on. */
  public static PortList from(int first, int count) {
    return new PortList(IntStream.range(first, first + count).boxed().toList());
  }

  /**
   * Parses {@code 7001,7002,7003}.
   *
   * @throws IllegalArgumentException with what is wrong and what was expected, as a sentence
   */
  public static PortList parse(String text) {
    List<Integer> ports = new ArrayList<>();
    for (String word : text.split(",", -1)) {
      int port = word.strip().matches("[0-9]{1,5}") ? Integer.parseInt(word.strip()) : -1;
      if (port < 1 || port > LAST) {
        throw new IllegalArgumentException(
            "'"
                + word.strip()
                + "' is not a port: expected numbers from 1 to 65535, separated by commas, for"
                + " example 7001,7002,7003");
      }
      if (ports.contains(port)) {
        throw new IllegalArgumentException(
            "port " + port + " is listed twice: each node needs its own port");
      }
      ports.add(port);
    }
    return new PortList(ports);
  }

  @Override
  public String toString() {
    return ports.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /** For picocli. */
  public static final class Converter implements ITypeConverter<PortList> {
    @Override
    public PortList convert(String text) {
      try {
        return parse(text);
      } catch (IllegalArgumentException wrong) {
        throw new TypeConversionException(wrong.getMessage());
      }
    }
  }
}
