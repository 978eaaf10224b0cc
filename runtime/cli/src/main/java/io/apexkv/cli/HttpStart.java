package io.apexkv.cli;

import io.apexkv.cli.log.Logs;
import io.apexkv.http.HttpFront;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpSettings;
import io.apexkv.http.ServedNode;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a node's HTTP port. Only a port that the user chose is a reason to refuse the start. */
public final class HttpStart {

  private static final String REMEDY = "Choose another port with --http, or give --http off.";

  private final HttpSettings http;
  private final NodeSettings settings;
  private final Optional<String> obstacle;

  HttpStart(HttpSettings http, NodeSettings settings) {
    this.http = http;
    this.settings = settings;
    this.obstacle = http.port().obstacle(settings.port(), settings.members());
    obstacle.ifPresent(reason -> refuseIfChosen(http.port(), reason));
  }

  /**
   * Called when a port can't be used.
   *
   * @throws UserMistake if the user chose it
   */
  public static void refuseIfChosen(HttpPort port, String reason) {
    refuseIfChosen(port, reason, ExitCodes.WRONG_USE);
  }

  private static void refuseIfChosen(HttpPort port, String reason, int exitCode) {
    if (port.rule() == HttpPort.Rule.FIXED || port.rule() == HttpPort.Rule.OFFSET) {
      throw new UserMistake(exitCode, "the node can't serve HTTP: " + reason + ".", REMEDY);
    }
  }

  /** How many file descriptors the node must leave to HTTP. */
  int files() {
    return obstacle.isPresent() ? 0 : HttpFront.files(settings.members().size());
  }

  /** Empty if the node runs without HTTP. */
  Optional<HttpFront> open(Node node) {
    if (obstacle.isPresent()) {
      return without(obstacle.get());
    }
    try {
      HttpFront front =
          HttpFront.open(
              http, new ServedNode(settings, node.cluster(), node.meters(), Logs::recent));
      log()
          .atInfo()
          .addKeyValue("port", front.port())
          .addKeyValue("admin", http.admin())
          .log("serving HTTP");
      return Optional.of(front);
    } catch (IOException refused) {
      String reason = "port " + http.port().of(settings.port()) + ": " + refused.getMessage();
      refuseIfChosen(http.port(), reason, NodeCommand.NO_PORT);
      return without(reason);
    }
  }

  private Optional<HttpFront> without(String reason) {
    if (http.port().rule() != HttpPort.Rule.OFF) {
      log().warn("no HTTP: {}. {}", reason, REMEDY);
    }
    return Optional.empty();
  }

  /** Not a constant: {@code up} uses this class too, and does not log. */
  private static Logger log() {
    return LoggerFactory.getLogger(HttpStart.class);
  }
}
