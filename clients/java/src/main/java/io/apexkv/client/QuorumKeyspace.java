package io.apexkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.MergedScan;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Stamped;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The keys of one quorum keyspace; see {@link ApexClient#keyspace}. <b>It is not linearizable:</b>
 * the write with the highest stamp wins, and with skewed clocks that may be the earlier one.
 *
 * <p>Requests go to any node that can be reached, and need no leader. Reads are retried until their
 * time is over, and so are writes that were refused. A write that may have been applied is never
 * repeated: it ends with {@link UnknownOutcomeException}. Pending requests for one key keep their
 * order, unless one of them has to be retried.
 *
 * <p>Keys have 1 to 4,090 bytes. Any number of threads may share this handle.
 */
public final class QuorumKeyspace {

  private final AbstractApexClient client;
  private final String name;

  QuorumKeyspace(AbstractApexClient client, String name) {
    ClientRequest.checkKeyspace(name);
    this.client = client;
    this.name = name;
  }

  /** The name that the keyspace was created with. */
  public String name() {
    return name;
  }

  /** The value of a key, or empty if it is absent. */
  public Optional<byte[]> get(byte[] key) {
    return getStamped(key).value();
  }

  /** See {@link #get(byte[])}. */
  public Optional<String> get(String key) {
    return getStamped(key).text();
  }

  /** See {@link #get(byte[])}. */
  public CompletableFuture<Optional<byte[]>> getAsync(byte[] key) {
    return client.ask(ClientRequest.getIn(name, key), outcome -> ((Stamped) outcome).value());
  }

  /** See {@link #get(byte[])}. */
  public CompletableFuture<Optional<String>> getAsync(String key) {
    return getStampedAsync(key).thenApply(Stamped::text);
  }

  /** The value of a key with its stamp, and whether the answer is sloppy. */
  public Stamped getStamped(byte[] key) {
    return client.await(getStampedAsync(key), false);
  }

  /** See {@link #getStamped(byte[])}. */
  public Stamped getStamped(String key) {
    return getStamped(key.getBytes(UTF_8));
  }

  /** See {@link #getStamped(byte[])}. */
  public CompletableFuture<Stamped> getStampedAsync(byte[] key) {
    return ask(ClientRequest.getIn(name, key));
  }

  /** See {@link #getStamped(byte[])}. */
  public CompletableFuture<Stamped> getStampedAsync(String key) {
    return getStampedAsync(key.getBytes(UTF_8));
  }

  /** Sets a key to a value, unless it has a write with a higher stamp. */
  public Stamped put(byte[] key, byte[] value) {
    return client.await(putAsync(key, value), true);
  }

  /** See {@link #put(byte[], byte[])}. */
  public Stamped put(String key, String value) {
    return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** See {@link #put(byte[], byte[])}. */
  public CompletableFuture<Stamped> putAsync(byte[] key, byte[] value) {
    return ask(ClientRequest.putIn(name, key, value));
  }

  /** See {@link #put(byte[], byte[])}. */
  public CompletableFuture<Stamped> putAsync(String key, String value) {
    return putAsync(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Removes a key, unless it has a write with a higher stamp. Nobody tells whether it existed. */
  public Stamped delete(byte[] key) {
    return client.await(deleteAsync(key), true);
  }

  /** See {@link #delete(byte[])}. */
  public Stamped delete(String key) {
    return delete(key.getBytes(UTF_8));
  }

  /** See {@link #delete(byte[])}. */
  public CompletableFuture<Stamped> deleteAsync(byte[] key) {
    return ask(ClientRequest.deleteIn(name, key));
  }

  /** See {@link #delete(byte[])}. */
  public CompletableFuture<Stamped> deleteAsync(String key) {
    return deleteAsync(key.getBytes(UTF_8));
  }

  /**
   * The keys of a scan, in their order. The stream holds one page at a time, and needs no closing.
   * It is no snapshot. Each key is read as {@link #get} reads it, but never sloppily.
   *
   * @throws FailedException from the stream, if any partition has too few copies for a read
   */
  public Stream<KeyValue> scan(Scan scan) {
    return scan(scan, 0);
  }

  /**
   * Scans the keyspace that has this id in the cluster map, or fails. So the stream never continues
   * in a new keyspace of the same name. Nodes of 0.3.0 ignore the id.
   */
  public Stream<KeyValue> scan(Scan scan, int id) {
    Function<Scan, Page> read =
        rest ->
            client.await(client.ask(ClientRequest.scanIn(name, id, rest), Page.class::cast), false);
    MergedScan pages = new MergedScan(scan, List.of(0L), (none, rest) -> () -> read.apply(rest));
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, traits), false);
  }

  /** The keys that begin with a prefix, with their values; see {@link #scan(Scan)}. */
  public Stream<KeyValue> scan(String prefix) {
    return scan(Scan.prefix(prefix));
  }

  /** The keys of a scan without their values; see {@link #scan(Scan)}. */
  public Stream<byte[]> keys(Scan scan) {
    return scan(scan.keysOnly()).map(KeyValue::key);
  }

  /** The keys that begin with a prefix; see {@link #scan(Scan)}. */
  public Stream<String> keys(String prefix) {
    return scan(Scan.prefix(prefix).keysOnly()).map(KeyValue::keyText);
  }

  /** The first keys of a scan. {@link Scan#after} tells how to go on. */
  public Page scanPage(Scan scan) {
    return client.await(scanPageAsync(scan), false);
  }

  /** See {@link #scanPage}. */
  public CompletableFuture<Page> scanPageAsync(Scan scan) {
    return client.ask(ClientRequest.scanIn(name, scan), Page.class::cast);
  }

  private CompletableFuture<Stamped> ask(ClientRequest request) {
    return client.ask(request, Stamped.class::cast);
  }
}
