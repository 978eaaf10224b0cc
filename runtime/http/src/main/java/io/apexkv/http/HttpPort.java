package io.apexkv.http;

import io.apexkv.client.core.Address;
import io.apexkv.kernel.Member;
import java.util.List;
import java.util.Optional;

/** How the HTTP port of a node follows from its own port. */
public record HttpPort(Rule rule, int number) {

  /** What the user chose. */
  public enum Rule {
    /** Nothing: like OFFSET, but the node runs without HTTP if that port is unsuitable. */
    DEFAULT,
    OFFSET,
    FIXED,
    OFF
  }

  public static final HttpPort DEFAULT = new HttpPort(Rule.DEFAULT, 2000);

  private static final int LAST_PORT = 65_535;

  /** From here on, Linux gives ports to programs that ask for any free one. */
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  /**
   * Reads "8080", "+100" or "off".
   *
   * @return empty if the text is none of these
   */
  public static Optional<HttpPort> parse(String text) {
    if (text.equals("off")) {
      return Optional.of(new HttpPort(Rule.OFF, 0));
    }
    if (!text.matches("\\+?[1-9][0-9]{0,4}")) {
      return Optional.empty();
    }
    return Optional.of(
        new HttpPort(text.startsWith("+") ? Rule.OFFSET : Rule.FIXED, Integer.parseInt(text)));
  }

  /** The HTTP port of a node, unless HTTP is off. */
  public int of(int nodePort) {
    return rule == Rule.FIXED ? number : nodePort + number;
  }

  /** The URL of the node at "host:port", without a path. */
  public String url(String nodeAddress, boolean hasTls) {
    String host = nodeAddress.substring(0, nodeAddress.lastIndexOf(':'));
    return (hasTls ? "https://" : "http://") + host + ":" + of(Address.parse(nodeAddress).port());
  }

  /** Why a node must not try to listen on its HTTP port. Empty if it may. */
  public Optional<String> obstacle(int nodePort, List<Member> members) {
    int port = of(nodePort);
    if (rule == Rule.OFF) {
      return Optional.of("it is off");
    }
    if (port > LAST_PORT) {
      return Optional.of("port " + port + " is above " + LAST_PORT);
    }
    if (rule == Rule.DEFAULT && port >= FIRST_EPHEMERAL_PORT) {
      return Optional.of("the system may have promised port " + port + " to another program");
    }
    return members.stream()
        .filter(member -> member.address().endsWith(":" + port))
        .map(member -> "port " + port + " belongs to node " + member.node())
        .findFirst();
  }
}
