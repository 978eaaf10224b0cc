package io.apexkv.bench.growth;

import com.google.protobuf.ByteString;
import io.apexkv.bench.etcd.EtcdConnection;
import io.apexkv.bench.growth.RequestKind.Scope;
import io.apexkv.bench.rivals.Rival;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A history keyspace behind the etcd endpoint, or etcd itself. */
public final class EtcdDataSet extends DataSet {

  private static final ByteString BYTES = ByteString.copyFromUtf8(VALUE);

  /** How long compacted revisions stay readable. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** In the order in which they run. The last ones delete keys. */
  public static final List<RequestKind<EtcdDataSet>> KINDS =
      List.of(
          new RequestKind<>("etcd-get", Scope.FIXED, data -> data.get(data.randomKey())),
          new RequestKind<>("etcd-put", Scope.FIXED, data -> data.put(data.randomKey())),
          new RequestKind<>("etcd-txn", Scope.FIXED, EtcdDataSet::rewritePage),
          new RequestKind<>("etcd-lease", Scope.FIXED, EtcdDataSet::grantAndRevoke),
          new RequestKind<>("etcd-range", Scope.FIXED, EtcdDataSet::readPage),
          new RequestKind<>(
              "etcd-count",
              Scope.LINEAR,
              data -> data.read(range(0, data.keys).setCountOnly(true), data.keys)),
          new RequestKind<>(
              "etcd-list",
              Scope.LINEAR,
              data -> data.read(range(0, data.keys).setLimit(500), data.keys)),
          new RequestKind<>("etcd-compare", Scope.LINEAR, EtcdDataSet::compareAll),
          new RequestKind<>(
              "etcd-delete",
              Scope.ATOMIC,
              data -> expect(data.deletedKeys, data.delete().getDeleted())),
          new RequestKind<>(
              "etcd-emptied",
              Scope.LINEAR,
              EtcdDataSet::delete,
              data -> data.read(range(0, data.deletedKeys).setLimit(500), 0)),
          new RequestKind<>(
              "etcd-compact",
              Scope.STEPWISE,
              EtcdDataSet::compact,
              _ -> CostMeter.sleep(GRACE_NANOS / 10)));

  private final Rival server;
  private final EtcdConnection client;
  private final EtcdConnection bystander;
  private final int deletedKeys;

  /**
   * @param deletedKeys how many of the keys one DeleteRange removes
   * @param server is closed with this data set
   */
  public EtcdDataSet(int keys, int deletedKeys, Rival server) throws IOException {
    super(keys);
    this.deletedKeys = deletedKeys;
    this.server = server;
    client = new EtcdConnection(server);
    bystander = new EtcdConnection(server);
  }

  @Override
  void write(int first, int end) throws IOException {
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    for (int i = first; i < end; i++) {
      puts.addSuccessBuilder().getRequestPutBuilder().setKey(key(i)).setValue(BYTES);
    }
    client.call(KVGrpc.getTxnMethod(), puts.build());
  }

  @Override
  void get(String key) throws IOException {
    read(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)), 1);
  }

  @Override
  void put(String key) throws IOException {
    client.put(ByteString.copyFromUtf8(key), BYTES);
  }

  @Override
  void putAsBystander() throws IOException {
    bystander.put(ByteString.copyFromUtf8("bystander"), ByteString.EMPTY);
  }

  private void rewritePage() throws IOException {
    int first = randomNumber();
    write(first, first + PAGE_KEYS);
  }

  private void readPage() throws IOException {
    int first = randomNumber();
    read(range(first, first + PAGE_KEYS), PAGE_KEYS);
  }

  private void grantAndRevoke() throws IOException {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(3600).build();
    long id = client.call(LeaseGrpc.getLeaseGrantMethod(), grant).getID();
    client.call(
        KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key(keys)).setLease(id).build());
    client.call(
        LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  private void compareAll() throws IOException {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(key(0))
        .setRangeEnd(key(keys))
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.GREATER)
        .setModRevision(0);
    if (!client.call(KVGrpc.getTxnMethod(), txn.build()).getSucceeded()) {
      throw new IOException("a comparison failed that holds for every key");
    }
  }

  private DeleteRangeResponse delete() throws IOException {
    return client.call(
        KVGrpc.getDeleteRangeMethod(),
        DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(deletedKeys)).build());
  }

  /** Returns shortly before garbage collection begins. */
  private void compact() throws IOException {
    delete();
    long revision = client.put(key(keys), BYTES);
    client.call(
        KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(revision).build());
    CostMeter.sleep(GRACE_NANOS - GRACE_NANOS / 100);
  }

  private void read(RangeRequest.Builder range, int count) throws IOException {
    expect(count, client.call(KVGrpc.getRangeMethod(), range.build()).getCount());
  }

  private static RangeRequest.Builder range(int first, int end) {
    return RangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(end));
  }

  private static ByteString key(int number) {
    return EtcdConnection.key(PREFIX, number);
  }

  @Override
  public void close() throws IOException {
    client.close();
    bystander.close();
    server.close();
  }
}
