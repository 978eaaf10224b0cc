package io.apexkv.cli.node;

import io.apexkv.embedded.ApexNode;
import io.apexkv.embedded.ApexNodeBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;

/** Embedded nodes in this JVM. */
final class EmbeddedDeployment extends Deployment {

  EmbeddedDeployment(Path root) {
    super(root, new Vocabulary("another: address", "members has", "apex server replace"));
  }

  @Override
  void start(Instance instance) {
    instance.running = builder(instance).start();
  }

  /** The instance waits for the operator, so only its timeout ends the start. */
  @Override
  void startEmptied(Instance instance) {
    instance.running = builder(instance).startTimeout(Duration.ofSeconds(1)).start();
  }

  private ApexNodeBuilder builder(Instance instance) {
    return ApexNode.builder(instance.directory)
        .address(instance.address)
        .members(members.stream().map(one -> one.address).collect(Collectors.joining(",")))
        .electionTimeout(Duration.ofMillis(ELECTION_TIMEOUT_MILLIS))
        .holdLevel(heldLevel());
  }

  @Override
  boolean isReady(Instance instance) {
    return nodeOf(instance).notReadyReason().isEmpty();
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
