package io.apexkv.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The YCSB binding for ApexKV's Java client. {@code apexkv.servers} lists the addresses. */
@SuppressWarnings("NullAway.Init") // YCSB calls init first
public final class ApexBinding extends OrderedBinding {

  private static final SharedClients<ApexClient> CLIENTS =
      new SharedClients<>(ApexClient::connect, ApexClient::close);

  private String servers;
  private ApexClient client;

  public ApexBinding() {
    super("apexkv");
  }

  @Override
  void connect(String addresses) {
    servers = addresses;
    client = CLIENTS.acquire(addresses);
  }

  @Override
  void visit(byte[] prefix, byte[] from, int limit, BiConsumer<byte[], byte[]> visitor) {
    client
        .scan(Scan.prefix(prefix).from(from).limit(limit))
        .forEach(item -> visitor.accept(item.key(), item.value()));
  }

  @Override
  void putAll(Map<String, byte[]> values) {
    if (values.size() == 1) {
      values.forEach((key, value) -> client.put(key.getBytes(UTF_8), value));
    } else {
      Transaction all = new Transaction();
      values.forEach((key, value) -> all.put(key.getBytes(UTF_8), value));
      client.transact(all);
    }
  }

  @Override
  void deleteAll(String prefix) {
    List<String> keys = client.keys(prefix).toList();
    if (!keys.isEmpty()) {
      Transaction all = new Transaction();
      keys.forEach(all::delete);
      client.transact(all);
    }
  }

  @Override
  public void cleanup() {
    CLIENTS.release(servers);
  }
}
