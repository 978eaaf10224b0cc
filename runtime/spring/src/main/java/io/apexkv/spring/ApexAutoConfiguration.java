package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.embedded.ApexNode;
import io.apexkv.kernel.base.Nullable;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/** Provides an {@link ApexClient}, and an adapter for each supported library on the class path. */
@AutoConfiguration
@EnableConfigurationProperties(ApexProperties.class)
public final class ApexAutoConfiguration {
  ApexAutoConfiguration() {}

  @Bean
  static UnknownProperties apexUnknownProperties(Environment environment) {
    return new UnknownProperties(environment);
  }

  /** An embedded node, for the beans that must also load without {@code apexkv-embedded}. */
  record LocalNode(
      Supplier<ClientHandle> client,
      String address,
      Supplier<Optional<String>> notReadyReason,
      Supplier<Optional<Integer>> memberCount) {
    /** Prefers the embedded node's count, because a description may omit members. */
    static int countMembers(@Nullable LocalNode local, ClusterDescription description) {
      int described = description.members().size();
      return local == null ? described : local.memberCount().get().orElse(described);
    }
  }

  /** Closes a client with its context, unless the client belongs to a node. */
  record ClientHandle(ApexClient client, boolean isOwned) implements AutoCloseable {
    @Override
    public void close() {
      if (isOwned) {
        client.close();
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(ApexClient.class)
  static class ClientConfiguration {
    @Bean
    @Lazy // a test may replace the client with a mock, and configure no cluster
    ClientHandle apexClientHandle(
        ApexProperties properties, Optional<LocalNode> node, ObjectProvider<SslBundles> bundles) {
      return node.map(local -> local.client().get())
          .orElseGet(() -> new ClientHandle(connect(properties, bundles), true));
    }

    @Bean(destroyMethod = "")
    ApexClient apexClient(ClientHandle handle) {
      return handle.client();
    }
  }

  private static ApexClient connect(ApexProperties properties, ObjectProvider<SslBundles> bundles) {
    if (properties.servers().isEmpty()) {
      throw new IllegalStateException(
          "ApexKV has no cluster. Set apexkv.servers, or add the dependency apexkv-embedded and set"
              + " apexkv.embedded.directory.");
    }
    ApexClientBuilder client = ApexClient.builder(String.join(",", properties.servers()));
    properties.customize(client);
    if (properties.sslBundle() != null) {
      client.tls(
          ClientTls.of(bundles.getObject().getBundle(properties.sslBundle()).createSslContext()));
    }
    return client.build();
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ApexNode.class)
  @ConditionalOnProperty("apexkv.embedded.directory")
  @ConditionalOnMissingBean(ApexNode.class)
  static class EmbeddedConfiguration {
    @Bean
    SharedNode apexSharedNode(ApexProperties properties) {
      if (!properties.servers().isEmpty() || properties.sslBundle() != null) {
        throw new IllegalStateException(
            "apexkv.servers and apexkv.ssl-bundle are for a remote cluster. An embedded node takes"
                + " apexkv.embedded.members and apexkv.embedded.cluster-key.");
      }
      return SharedNode.acquire(properties);
    }

    @Bean(destroyMethod = "")
    ApexNode apexNode(SharedNode shared) {
      return shared.node();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ApexNode.class)
  static class LocalNodeConfiguration {
    /**
     * Never lazy: the other members need this node's vote before anything here uses it.
     *
     * @param unusedDependencies makes Spring close the nodes after the users of the client
     */
    @Bean
    @Lazy(false)
    @Nullable
    LocalNode apexLocalNode(
        ApexProperties properties,
        List<ApexNode> unusedDependencies,
        ObjectProvider<ApexNode> nodes,
        Optional<SharedNode> shared) {
      ApexNode node = nodes.getIfUnique();
      if (node == null || !properties.servers().isEmpty()) {
        return null;
      }
      Supplier<ClientHandle> client =
          () -> {
            // A shared node outlives this context, but the context's elections and watches must
            // not.
            if (shared.isEmpty() && !properties.customizesClient()) {
              return new ClientHandle(node.client(), false);
            }
            ApexClientBuilder builder = node.clientBuilder();
            properties.customize(builder);
            return new ClientHandle(builder.build(), true);
          };
      return new LocalNode(client, node.address(), node::notReadyReason, node::memberCount);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("apexkv")
    @ConditionalOnMissingBean(name = "apexkvHealthIndicator")
    HealthIndicator apexkvHealthIndicator(ApexClient client, ObjectProvider<LocalNode> node) {
      return new ApexHealthIndicator(client, node.getIfAvailable());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class MetricsConfiguration {
    @Bean
    MeterBinder apexMetrics(ApexClient client, ObjectProvider<LocalNode> node) {
      return new ApexMetrics(client, node.getIfAvailable());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static class IntegrationConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    ApexLockRegistry apexLockRegistry(ApexClient client, ApexProperties properties) {
      return new ApexLockRegistry(client, "lock:", properties.lockTtl());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLockConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    ApexLockProvider apexLockProvider(ApexClient client) {
      return new ApexLockProvider(client, "shedlock:");
    }
  }
}
