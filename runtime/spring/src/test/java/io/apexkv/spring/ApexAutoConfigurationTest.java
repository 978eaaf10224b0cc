package io.apexkv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.core.Transaction;
import io.apexkv.embedded.ApexNode;
import io.apexkv.embedded.ApexNodeException;
import io.apexkv.kernel.base.Nullable;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

class ApexAutoConfigurationTest {
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  @TempDir private Path directory;
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner().withUserConfiguration(Application.class);

  private ApplicationContextRunner embedded() {
    return runner.withPropertyValues(
        "apexkv.embedded.directory=" + directory, "apexkv.embedded.memory=96MB");
  }

  @Test
  void eachUnknownPropertyIsNamedInAWarning() {
    Logger logger = Logger.getLogger(UnknownProperties.class.getName());
    List<String> warnings = new ArrayList<>();
    logger.setFilter(
        record -> {
          warnings.add(record.getMessage());
          return false;
        });
    try {
      runner
          .withPropertyValues(
              "apexkv.servers[0]=127.0.0.1:1",
              "apexkv.servers.1=127.0.0.1:2",
              "apexkv.lockTtl=5s",
              "apexkv.timeout=",
              "apexkv.embedded.start-timeout=1s",
              "apexkv.cluster-key=secret",
              "apexkv.embedded.memmory=1GB")
          .run(context -> assertTrue(context.isRunning()));
    } finally {
      logger.setFilter(null);
    }
    String rest = " is unknown to ApexKV; see docs/guides/spring.md";
    assertEquals(
        List.of(
            "The property apexkv.cluster-key" + rest,
            "The property apexkv.embedded.memmory" + rest),
        warnings);
  }

  @Test
  void anEmbeddedNodeHasHealthAndMetrics() {
    embedded()
        .run(
            context -> {
              context.getBean(ApexClient.class).put("k", "v");
              assertInstanceOf(ApexLockProvider.class, context.getBean(LockProvider.class));
              MeterRegistry meters = new SimpleMeterRegistry();
              context.getBean(ApexMetrics.class).bindTo(meters);
              assertEquals(1, meters.get("apexkv.node.leaderships").gauge().value());
              assertTrue(meters.get("apexkv.node.writes").functionCounter().count() >= 1);
              ApexHealthIndicator health = context.getBean(ApexHealthIndicator.class);
              assertEquals(Status.UP, health.health().getStatus());
              context.getBean(ApexNode.class).close();
              assertEquals(Status.DOWN, health.health().getStatus());
            });
  }

  @Test
  void theRegistryIsReentrantAndForgetsUnusedLocks() {
    embedded()
        .run(
            context -> {
              ApexLockRegistry registry = context.getBean(ApexLockRegistry.class);
              ApexLockRegistry other =
                  new ApexLockRegistry(
                      context.getBean(ApexClient.class), "lock:", Duration.ofSeconds(10));
              registry.executeLocked(
                  "order",
                  () -> {
                    assertTrue(registry.obtain("order").tryLock());
                    registry.obtain("order").unlock();
                    assertFalse(other.obtain("order").tryLock(10, TimeUnit.MILLISECONDS));
                  });
              assertThrows(IllegalMonitorStateException.class, registry.obtain("order")::unlock);
              assertEquals(0, registry.size() + other.size());
              assertTrue(other.obtain("order").tryLock());
            });
    ApexNode.start(directory).close(); // the context has released the directory
  }

  @Test
  void plainTextBeyondLoopbackNeedsItsProperty() {
    ApplicationContextRunner client =
        runner.withPropertyValues("apexkv.servers=192.0.2.1:7001", "apexkv.password=secret");
    client.run(context -> assertCause("allowPlainText", context.getStartupFailure()));
    client
        .withPropertyValues("apexkv.allow-plain-text=true")
        .run(context -> context.getBean(ApexClient.class));
    ApplicationContextRunner node =
        embedded()
            .withPropertyValues(
                "apexkv.embedded.address=192.0.2.1:7001", "apexkv.embedded.members=192.0.2.1:7001");
    node.run(context -> assertCause("embedded.allow-plain-text", context.getStartupFailure()));
    node.withPropertyValues("apexkv.embedded.allow-plain-text=true")
        .run(context -> assertCause("not an address of this machine", context.getStartupFailure()));
  }

  private static void assertCause(String words, @Nullable Throwable failure) {
    assertTrue(String.valueOf(failure).contains(words), () -> String.valueOf(failure));
  }

  @Test
  void aHeldLevelBelow4IsRefusedBeforeAnythingIsWritten() {
    embedded()
        .withPropertyValues("apexkv.embedded.hold-level=3")
        .run(
            context -> {
              String failure = String.valueOf(context.getStartupFailure());
              assertTrue(failure.contains("level"), failure);
            });
    assertEquals(0, directory.toFile().list().length);
  }

  @Test
  void aRemoteClusterNeedsNoOptionalLibrary() {
    try (ApexNode node = ApexNode.start(directory)) {
      runner
          .withPropertyValues("apexkv.servers=" + node.address(), "apexkv.timeout=20s")
          .withClassLoader(
              new FilteredClassLoader(
                  ApexNode.class, LockProvider.class, LockRegistry.class, MeterBinder.class))
          .run(
              context -> {
                context.getBean(ApexClient.class).put("k", "v");
                assertFalse(context.containsBean("apexLockProvider"));
              });
      assertEquals(Optional.of("v"), node.client().get("k"));
    }
  }

  @Test
  void contextsShareTheNodeOfADirectoryUntilTheLastCloses() {
    embedded()
        .run(
            first -> {
              embedded()
                  .run(
                      second -> {
                        ApexClient client = second.getBean(ApexClient.class);
                        client.put("k", "v");
                        second.close(); // must end its watches and elections
                        assertThrows(FailedException.class, () -> client.get("k"));
                      });
              assertEquals(Optional.of("v"), first.getBean(ApexClient.class).get("k"));
              embedded()
                  .withPropertyValues("apexkv.embedded.partitions=2")
                  .run(
                      other ->
                          assertTrue(
                              String.valueOf(other.getStartupFailure())
                                  .contains("or another directory")));
              embedded()
                  .withPropertyValues("apexkv.timeout=1m")
                  .run(
                      last -> {
                        first.close();
                        assertEquals(Optional.of("v"), last.getBean(ApexClient.class).get("k"));
                      });
            });
    ApexNode.start(directory).close();
  }

  @Test
  void theApplicationsOwnNodeReplacesTheStarters() {
    for (ApplicationContextRunner each : List.of(runner, embedded())) {
      each.withBean("own", ApexNode.class, () -> ApexNode.start(directory))
          .run(
              context -> {
                assertSame(
                    context.getBean(ApexNode.class).client(), context.getBean(ApexClient.class));
                // Spring closes beans against the order of these dependencies.
                var beans = context.getBeanFactory();
                assertTrue(List.of(beans.getDependentBeans("own")).contains("apexLocalNode"));
                assertTrue(
                    List.of(beans.getDependentBeans("apexLocalNode")).contains("apexClientHandle"));
              });
    }
  }

  /** Replaces the bean as {@code @MockitoBean} does. */
  @Test
  void aMockedClientNeedsNoCluster() {
    try (ApexClient mock = ApexClient.connect("127.0.0.1:1")) {
      runner
          .withInitializer(
              context ->
                  context.addBeanFactoryPostProcessor(
                      beans -> beans.registerSingleton("apexClient", mock)))
          .run(context -> assertSame(mock, context.getBean(ApexClient.class)));
    }
  }

  @Test
  void lazyInitializationStillStartsTheNode() {
    embedded()
        .withInitializer(
            context ->
                context.addBeanFactoryPostProcessor(
                    new LazyInitializationBeanFactoryPostProcessor()))
        .run(_ -> assertThrows(ApexNodeException.class, () -> ApexNode.start(directory)));
  }

  @Test
  void aTransactionMaySpanPartitions() {
    embedded()
        .withPropertyValues("apexkv.embedded.partitions=4")
        .run(
            context -> {
              ApexClient client = context.getBean(ApexClient.class);
              assertEquals(4, client.describe().groups().size());
              assertTrue(
                  client.transact(new Transaction().put("a", "1").put("b", "2")).succeeded());
            });
  }

  @Test
  void exactlyOneClusterMustBeChosen() {
    runner.run(
        context ->
            assertTrue(String.valueOf(context.getStartupFailure()).contains("Set apexkv.servers")));
    embedded()
        .withPropertyValues("apexkv.ssl-bundle=x")
        .run(
            context ->
                assertTrue(
                    String.valueOf(context.getStartupFailure()).contains("for a remote cluster")));
  }
}
