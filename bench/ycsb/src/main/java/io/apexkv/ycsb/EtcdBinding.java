package io.apexkv.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.PutOption;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The YCSB binding for jetcd, with linearizable reads. {@code etcd.servers} lists addresses. */
@SuppressWarnings("NullAway.Init") // YCSB calls init first
public final class EtcdBinding extends OrderedBinding {

  /** jetcd has no default timeout. */
  private static final long TIMEOUT_SECONDS = 60;

  private static final SharedClients<Client> CLIENTS =
      new SharedClients<>(EtcdBinding::client, Client::close);

  private String servers;
  private KV store;

  public EtcdBinding() {
    super("etcd");
  }

  private static Client client(String servers) {
    String[] urls =
        Arrays.stream(servers.split(",")).map(one -> "http://" + one).toArray(String[]::new);
    return Client.builder().endpoints(urls).build();
  }

  @Override
  void connect(String addresses) {
    servers = addresses;
    store = CLIENTS.acquire(addresses).getKVClient();
  }

  @Override
  void visit(byte[] prefix, byte[] from, int limit, BiConsumer<byte[], byte[]> visitor) {
    ByteSequence end = OptionsUtil.prefixEndOf(ByteSequence.from(prefix));
    GetOption range = GetOption.builder().withRange(end).withLimit(limit).build();
    for (KeyValue item : await(store.get(ByteSequence.from(from), range)).getKvs()) {
      visitor.accept(item.getKey().getBytes(), item.getValue().getBytes());
    }
  }

  @Override
  void putAll(Map<String, byte[]> values) {
    if (values.size() == 1) {
      values.forEach((key, value) -> await(store.put(bytes(key), ByteSequence.from(value))));
    } else {
      Txn all = store.txn();
      values.forEach(
          (key, value) ->
              all.Then(Op.put(bytes(key), ByteSequence.from(value), PutOption.DEFAULT)));
      await(all.commit());
    }
  }

  @Override
  void deleteAll(String prefix) {
    await(store.delete(bytes(prefix), DeleteOption.builder().isPrefix(true).build()));
  }

  private static ByteSequence bytes(String key) {
    return ByteSequence.from(key, UTF_8);
  }

  private static <T> T await(CompletableFuture<T> answer) {
    return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  @Override
  public void cleanup() {
    CLIENTS.release(servers);
  }
}
