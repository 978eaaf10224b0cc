package io.apexkv.cli.local;

import io.apexkv.cli.process.EtcdPorts;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code up} about the etcd endpoint. */
final class LocalEtcdOptions {

  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--etcd",
      description = "Also runs 'apex etcd', for Kubernetes and etcdctl: now, and at later starts.")
  private boolean isOn;

  @Option(
      names = "--etcd-port",
      paramLabel = "PORT",
      description = "The etcd endpoint's port. Implies --etcd. Default: 2379.")
  private @Nullable Integer port;

  @Option(
      names = "--etcd-gateway-port",
      paramLabel = "PORT",
      description =
          "The port of the etcd endpoint's JSON gateway, for Patroni. Default: 0, which"
              + " means none.")
  private @Nullable Integer gatewayPort;

  @Option(
      names = "--no-etcd",
      description = "Stops the etcd endpoint, and disables it for later starts. Its keys are kept.")
  private boolean isOff;

  /** Overrides the saved ports with the given options; empty for no endpoint. */
  Optional<EtcdPorts> applyTo(Optional<EtcdPorts> saved) {
    if (!isOn && port == null && gatewayPort == null) {
      return isOff ? Optional.empty() : saved;
    }
    if (isOff) {
      throw new UserMistake("--no-etcd does not go with --etcd or its ports.", "Leave one out.");
    }
    EtcdPorts before = saved.orElse(EtcdPorts.DEFAULT);
    EtcdPorts ports =
        new EtcdPorts(
            Objects.requireNonNullElse(port, before.grpc()),
            Objects.requireNonNullElse(gatewayPort, before.gateway()));
    OptionRange.require("--etcd-port", ports.grpc(), 1, MAX_PORT);
    OptionRange.require("--etcd-gateway-port", ports.gateway(), 0, MAX_PORT);
    if (ports.grpc() == ports.gateway()) {
      throw new UserMistake(
          "the etcd endpoint and its gateway both have port " + ports.grpc() + ".",
          "Give another --etcd-gateway-port.");
    }
    return Optional.of(ports);
  }
}
