package io.apexkv.tools.chaos;

import io.apexkv.checker.history.ByteString;
import io.apexkv.client.core.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Writes every key once, so that each acknowledged write can be looked for afterwards. */
final class NewKeysScript implements ChaosClient.Script {

  private final String writer;
  private final List<ByteString> acknowledged = new ArrayList<>();
  private long count;

  /**
   * @param writer a name that no other client has
   */
  NewKeysScript(String writer) {
    this.writer = writer;
  }

  @Override
  public Invocation next() {
    ByteString key = key(++count);
    return new Invocation.Write(key, valueOf(key));
  }

  private ByteString key(long number) {
    return ByteString.of(writer + "-" + number);
  }

  /** What is written to a key. */
  static ByteString valueOf(ByteString key) {
    return ByteString.of("value of ").concat(key);
  }

  @Override
  public void saw(Invocation operation, Outcome outcome) {
    if (outcome instanceof Outcome.Done) {
      acknowledged.add(operation.key());
    }
  }

  /** All keys that were tried, so that some of them may be there without an acknowledgement. */
  List<ByteString> tried() {
    return LongStream.rangeClosed(1, count).mapToObj(this::key).toList();
  }

  /** The keys whose write was acknowledged; to be asked when the worker has ended. */
  List<ByteString> acknowledged() {
    return acknowledged;
  }
}
