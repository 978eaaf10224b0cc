package io.apexkv.spring;

import io.apexkv.client.ApexClientBuilder;
import io.apexkv.kernel.base.Nullable;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/** The {@code apexkv.*} properties. A missing property keeps the default of its builder. */
@ConfigurationProperties("apexkv")
record ApexProperties(
    @DefaultValue List<String> servers,
    @Nullable String sslBundle,
    @Nullable Duration timeout,
    @DefaultValue("") String username,
    @Nullable String password,
    boolean allowPlainText,
    @DefaultValue("10s") Duration lockTtl,
    @DefaultValue Embedded embedded) {

  /** Paths are strings, because Spring would look a relative {@code Path} up on the class path. */
  record Embedded(
      @Nullable String directory,
      @Nullable String address,
      @DefaultValue List<String> members,
      @Nullable String bind,
      @Nullable String clusterKey,
      boolean allowPlainText,
      @Nullable DataSize memory,
      @Nullable Duration electionTimeout,
      @Nullable Duration startTimeout,
      @Nullable Integer holdLevel,
      @Nullable Integer partitions,
      @Nullable Boolean crossPartitionTransactions) {}

  boolean customizesClient() {
    return timeout != null || password != null || allowPlainText;
  }

  void customize(ApexClientBuilder client) {
    if (timeout != null) {
      client.timeout(timeout);
    }
    if (password != null) {
      client.password(username, password);
    }
    if (allowPlainText) {
      client.allowPlainText();
    }
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "ApexProperties[servers=" + servers + ", " + embedded + "]";
  }
}
