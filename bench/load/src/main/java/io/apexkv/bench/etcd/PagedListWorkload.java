package io.apexkv.bench.etcd;

import com.google.protobuf.ByteString;
import io.apexkv.bench.load.Target;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;

/** Lists keys as kube-apiserver does: in pages at one revision, each with a count of the rest. */
public final class PagedListWorkload implements AutoCloseable {

  private static final String PREFIX = "/listed/pods/default/pod-";
  private static final ByteString VALUE = EtcdConnection.value(0, 1024);
  private static final int KEYS_PER_TXN = 100;

  private final EtcdConnection link;
  private final int keys;

  public PagedListWorkload(Target store, int keys) throws IOException {
    link = new EtcdConnection(store);
    this.keys = keys;
  }

  /** Writes the keys. As in a real cluster, neighbours are not written together. */
  public void fill() throws IOException {
    int transactions = Math.ceilDiv(keys, KEYS_PER_TXN);
    ParallelCalls.perSecond(
        4,
        transactions,
        first -> {
          TxnRequest.Builder puts = TxnRequest.newBuilder();
          for (int key = first; key < keys; key += transactions) {
            puts.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(EtcdConnection.key(PREFIX, key))
                .setValue(VALUE);
          }
          link.call(KVGrpc.getTxnMethod(), puts.build());
        });
  }

  /** Lists all keys once. */
  public double millis(int pageKeys) throws IOException {
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(EtcdConnection.key(PREFIX, 0))
            .setRangeEnd(EtcdConnection.rangeEnd(PREFIX))
            .setLimit(pageKeys);
    long beganNanos = System.nanoTime();
    for (int seen = 0; seen < keys; ) {
      RangeResponse page = link.call(KVGrpc.getRangeMethod(), request.build());
      if (page.getCount() != keys - seen || page.getKvsCount() != Math.min(pageKeys, keys - seen)) {
        throw new IOException("the page after " + seen + " keys has a wrong length or count");
      }
      for (KeyValue each : page.getKvsList()) {
        if (!each.getKey().equals(EtcdConnection.key(PREFIX, seen++))
            || each.getValue().size() != VALUE.size()) {
          throw new IOException("key " + seen + " of the list is wrong");
        }
      }
      request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
    }
    return (System.nanoTime() - beganNanos) / 1e6;
  }

  @Override
  public void close() {
    link.close();
  }
}
