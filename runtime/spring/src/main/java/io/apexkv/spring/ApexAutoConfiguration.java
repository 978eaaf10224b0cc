package io.apexkv.spring;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.embedded.ApexNode;
import io.apexkv.embedded.ApexNodeBuilder;
import io.apexkv.kernel.base.Nullable;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.Objects;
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
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.unit.DataSize;

/** Provides an {@link ApexClient}, and an adapter for each supported library on the class path. */
@AutoConfiguration
@EnableConfigurationProperties(ApexProperties.class)
public final class ApexAutoConfiguration {
  ApexAutoConfiguration() {}

  /** An embedded node, for the beans that must also load without {@code apexkv-embedded}. */
  record LocalNode(
      ApexClient client,
      String address,
      Supplier<Optional<String>> notReadyReason,
      Supplier<Optional<Integer>> memberCount) {
    /** Prefers the embedded node's count, because a description may omit members. */
    static int countMembers(@Nullable LocalNode local, ClusterDescription description) {
      int described = description.members().size();
      return local == null ? described : local.memberCount().get().orElse(described);
    }
  }

  @Bean
  @ConditionalOnMissingBean
  ApexClient apexClient(
      ApexProperties properties,
      ObjectProvider<LocalNode> node,
      ObjectProvider<SslBundles> bundles) {
    LocalNode local = node.getIfAvailable();
    if (local != null) {
      return local.client();
    }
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
  static class EmbeddedConfiguration {
    @Bean
    ApexNode apexNode(ApexProperties properties) {
      if (!properties.servers().isEmpty() || properties.sslBundle() != null) {
        throw new IllegalStateException(
            "apexkv.servers and apexkv.ssl-bundle are for a remote cluster. An embedded node takes"
                + " apexkv.embedded.members and apexkv.embedded.cluster-key.");
      }
      ApexProperties.Embedded embedded = properties.embedded();
      ApexNodeBuilder node =
          ApexNode.builder(Path.of(Objects.requireNonNull(embedded.directory())));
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
      return node.client(properties::customize).start();
    }

    @Bean
    LocalNode apexLocalNode(ApexNode node) {
      return new LocalNode(node.client(), node.address(), node::notReadyReason, node::memberCount);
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
