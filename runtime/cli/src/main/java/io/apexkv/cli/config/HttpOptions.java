package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import io.apexkv.http.HttpPort;
import io.apexkv.http.HttpSettings;
import io.apexkv.kernel.base.Nullable;
import java.util.List;
import picocli.CommandLine.Option;

/** The part of {@link NodeOptions} that is about HTTP. */
public final class HttpOptions {

  /** What to do about a port that can't be used. */
  public static final String REMEDY = "Choose another port with --http, or give --http off.";

  @Option(
      names = "--http",
      paramLabel = "PORT",
      description =
          "Port for HTTP, metrics and the dashboard: a number, +N for the node's port plus N, or"
              + " off. Default: +2000, if that port is free and below 32768.")
  private @Nullable String port;

  @Option(
      names = "--http-hosts",
      paramLabel = "NAME,...",
      description =
          "Additional names allowed in the HTTP Host header. Default: only IP addresses,"
              + " localhost and the names of the servers.")
  private String hosts = "";

  @Option(
      names = "--admin",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description = "Lets the dashboard write and delete keys. Default: false.")
  private boolean admin;

  /**
   * What these options say.
   *
   * @throws UserMistake if one is invalid
   */
  HttpSettings settings() {
    HttpPort parsed =
        port == null ? HttpPort.DEFAULT : HttpPort.parse(port).orElseThrow(this::invalidPort);
    List<String> names = hosts.isEmpty() ? List.of() : List.of(hosts.split(",", -1));
    if (!names.stream().allMatch(name -> name.matches("[\\w.-]+"))) {
      throw new UserMistake(
          "--http-hosts is '" + hosts + "', expected host names without ports.",
          "For example: --http-hosts kv.example.com,kv");
    }
    if (parsed.rule() == HttpPort.Rule.OFF && (admin || !names.isEmpty())) {
      throw new UserMistake(
          "--admin and --http-hosts need HTTP, but --http is off.",
          "Give --http +2000, or turn them off: --admin=false --http-hosts=");
    }
    return new HttpSettings(parsed, names, admin);
  }

  private UserMistake invalidPort() {
    return new UserMistake(
        "--http is '" + port + "', expected a port like 8080, an offset like +100, or off.",
        "The default is +2000.");
  }

  /**
   * Called when a port can't be used.
   *
   * @throws UserMistake if the user chose it
   */
  public static void refuseIfChosen(HttpPort port, String reason, int exitCode) {
    if (port.rule() == HttpPort.Rule.FIXED || port.rule() == HttpPort.Rule.OFFSET) {
      throw new UserMistake(exitCode, "the node can't serve HTTP: " + reason + ".", REMEDY);
    }
  }
}
