package io.apexkv.bench.growth;

import io.apexkv.bench.growth.RequestKind.Scope;
import io.apexkv.client.ApexClient;
import io.apexkv.client.QuorumKeyspace;
import io.apexkv.client.core.Scan;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A quorum keyspace, through the Java client. */
public final class QuorumDataSet extends DataSet {

  public static final List<RequestKind<QuorumDataSet>> KINDS =
      List.of(
          new RequestKind<>("quorum-get", Scope.FIXED, data -> data.get(data.randomKey())),
          new RequestKind<>("quorum-put", Scope.FIXED, data -> data.put(data.randomKey())),
          new RequestKind<>("quorum-scan", Scope.FIXED, QuorumDataSet::scan));

  private final ApexClient client;
  private final ApexClient bystander;
  private final QuorumKeyspace keyspace;

  public QuorumDataSet(int keys, Supplier<ApexClient> clients, String name) {
    super(keys);
    client = clients.get();
    bystander = clients.get();
    keyspace = client.keyspace(name);
  }

  @Override
  void write(int first, int end) {
    IntStream.range(first, end)
        .mapToObj(i -> keyspace.putAsync(key(PREFIX, i), VALUE))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Override
  void get(String key) throws IOException {
    expect(1, keyspace.get(key).stream().count());
  }

  @Override
  void put(String key) {
    keyspace.put(key, VALUE);
  }

  @Override
  void putAsBystander() {
    bystander.keyspace(keyspace.name()).put("bystander", "v");
  }

  private void scan() throws IOException {
    expect(PAGE_KEYS, keyspace.scan(Scan.all().from(randomKey()).limit(PAGE_KEYS)).toList().size());
  }

  @Override
  public void close() {
    client.close();
    bystander.close();
  }
}
