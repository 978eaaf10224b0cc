package io.apexkv.spring;

import io.apexkv.embedded.ApexNode;
import io.apexkv.embedded.ApexNodeBuilder;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.util.unit.DataSize;

/**
 * The embedded node of one directory, which runs until its last application context closes.
 * Spring's test framework keeps several contexts open, and only one node can lock the directory.
 */
final class SharedNode implements AutoCloseable {
  private static final Map<Path, SharedNode> BY_DIRECTORY = new ConcurrentHashMap<>();

  private @Nullable ApexNode node;
  private ApexProperties startedWith;
  private int contexts;

  private SharedNode(ApexProperties properties) {
    startedWith = properties;
  }

  /** Starts the node unless it runs. Each call needs one {@link #close}. */
  static SharedNode acquire(ApexProperties properties) {
    Path directory = Path.of(Objects.requireNonNull(properties.embedded().directory()));
    SharedNode shared =
        BY_DIRECTORY.computeIfAbsent(
            directory.toAbsolutePath().normalize(), key -> new SharedNode(properties));
    shared.addContext(properties);
    return shared;
  }

  private synchronized void addContext(ApexProperties properties) {
    if (node == null || node.terminated().isDone()) {
      if (node != null) {
        node.close();
      }
      node = start(properties);
      startedWith = properties;
    } else if (!startedWith.embedded().equals(properties.embedded())) {
      throw new IllegalStateException(
          "Another application context runs a node in this directory, with "
              + startedWith.embedded()
              + ". Use the same apexkv.embedded properties, or another directory.");
    }
    contexts++;
  }

  synchronized ApexNode node() {
    return Objects.requireNonNull(node);
  }

  @Override
  public synchronized void close() {
    if (--contexts == 0) {
      node().close();
      node = null;
    }
  }

  private static ApexNode start(ApexProperties properties) {
    ApexProperties.Embedded embedded = properties.embedded();
    ApexNodeBuilder node = ApexNode.builder(Path.of(Objects.requireNonNull(embedded.directory())));
    if (!embedded.members().isEmpty()) {
      node.members(String.join(",", embedded.members()));
    }
    Optional.ofNullable(embedded.address()).ifPresent(node::address);
    Optional.ofNullable(embedded.bind()).ifPresent(node::bind);
    Optional.ofNullable(embedded.clusterKey()).map(Path::of).ifPresent(node::tls);
    Optional.ofNullable(embedded.memory()).map(DataSize::toBytes).ifPresent(node::memoryBytes);
    Optional.ofNullable(embedded.electionTimeout()).ifPresent(node::electionTimeout);
    Optional.ofNullable(embedded.startTimeout()).ifPresent(node::startTimeout);
    Optional.ofNullable(embedded.holdLevel()).ifPresent(node::holdLevel);
    Optional.ofNullable(embedded.partitions()).ifPresent(node::partitions);
    if (embedded.allowPlainText()) {
      node.allowPlainText();
    }
    Optional.ofNullable(embedded.crossPartitionTransactions())
        .ifPresent(node::crossPartitionTransactions);
    return node.client(properties::customize).start();
  }
}
