package io.apexkv.cli.node;

import io.apexkv.embedded.ApexNode;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;

/** Embedded nodes in this JVM. */
final class EmbeddedDeployment extends Deployment {

  EmbeddedDeployment(Path root) {
    super(root);
  }

  @Override
  void start(Instance instance) {
    instance.running =
        ApexNode.builder(instance.directory)
            .address(instance.address)
            .members(members.stream().map(one -> one.address).collect(Collectors.joining(",")))
            .start();
  }

  /** The longer list is all that a new instance needs. */
  @Override
  void admit(Instance instance) {}

  @Override
  void remove(Instance instance) {
    nodeOf(instance).leave();
  }

  @Override
  void put(Instance through, String key, String value) {
    nodeOf(through).client().put(key, value);
  }

  private static ApexNode nodeOf(Instance instance) {
    return (ApexNode) Objects.requireNonNull(instance.running);
  }
}
