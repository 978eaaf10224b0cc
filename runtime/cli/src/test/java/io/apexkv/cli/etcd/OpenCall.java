package io.apexkv.cli.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/** A call of any type that stays open while a test does other things. */
final class OpenCall<Q, R> implements AutoCloseable {

  /** What each reply says, and then the status, as in {@link RawEtcd#statusOf}. */
  private final BlockingQueue<String> results = new LinkedBlockingQueue<>();

  private final ClientCall<Q, R> call;

  OpenCall(
      RawEtcd client,
      MethodDescriptor<Q, R> method,
      CallOptions options,
      Q first,
      Function<R, String> describe) {
    call = client.channel.newCall(method, options);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R reply) {
            results.add(describe.apply(reply));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            results.add(String.valueOf(status.asRuntimeException().getMessage()));
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    call.sendMessage(first);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
  }

  void send(Q request) {
    call.sendMessage(request);
  }

  boolean hasResult() {
    return !results.isEmpty();
  }

  /** The test's timeout bounds this. */
  String next() throws InterruptedException {
    return results.take();
  }

  @Override
  public void close() {
    call.cancel("the test is done", null);
  }
}
