package io.apexkv.cli.node;

import io.apexkv.cli.config.HttpOptions;
import io.apexkv.cli.log.Logs;
import io.apexkv.client.AddressTranslator;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.http.HttpFront;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpSettings;
import io.apexkv.http.ServedNode;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a node's HTTP port. Only a port that the user chose is a reason to refuse the start. */
final class HttpStart {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.cli.HttpStart");

  private final HttpSettings http;
  private final NodeSettings settings;
  private final Optional<String> obstacle;

  HttpStart(HttpSettings http, NodeSettings settings) {
    this.http = http;
    this.settings = settings;
    this.obstacle = http.port().obstacle(settings.port(), settings.members());
    obstacle.ifPresent(
        reason -> HttpOptions.refuseIfChosen(http.port(), reason, ExitCodes.WRONG_USE));
  }

  /** How many file descriptors the node must leave to HTTP. */
  int files() {
    return obstacle.isPresent() ? 0 : HttpFront.files(settings.members().size());
  }

  /** Answers probes until it is closed. {@link #open} reports a port that is in use. */
  Closeable openForBootstrap() {
    try {
      return obstacle.isPresent() ? () -> {} : HttpFront.openForBootstrap(http, settings);
    } catch (IOException refused) {
      return () -> {};
    }
  }

  /** Empty if the node runs without HTTP. */
  Optional<HttpFront> open(Node node, AddressTranslator routes) {
    if (obstacle.isPresent()) {
      return without(obstacle.get());
    }
    try {
      HttpFront front =
          HttpFront.open(
              http,
              new ServedNode(
                  settings, node.cluster(), node.meters(), node.logins(), Logs::recent, routes));
      LOG.atInfo()
          .addKeyValue("port", front.port())
          .addKeyValue("admin", http.admin())
          .log("serving HTTP");
      return Optional.of(front);
    } catch (IOException refused) {
      String reason = "port " + http.port().of(settings.port()) + ": " + refused.getMessage();
      HttpOptions.refuseIfChosen(http.port(), reason, NodeCommand.NO_PORT);
      return without(reason);
    }
  }

  private Optional<HttpFront> without(String reason) {
    if (http.port().rule() != HttpPort.Rule.OFF) {
      LOG.warn("no HTTP: {}. {}", reason, HttpOptions.REMEDY);
    }
    return Optional.empty();
  }
}
