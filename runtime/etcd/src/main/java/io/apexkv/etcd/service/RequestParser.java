package io.apexkv.etcd.service;

import io.apexkv.kernel.wire.RevisionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;

/** Parses protobuf requests. gRPC's own parser takes fewer nested messages than a Txn may have. */
public final class RequestParser {

  /** How many messages may lie within each other below a request: two for each Txn. */
  public static final int MAX_NESTING = 2 * RevisionRequest.MAX_DEPTH;

  private static final String DEPTH_LIMIT =
      "a Txn may be nested at most " + RevisionRequest.MAX_DEPTH + " deep";

  public static final Status TOO_DEEP =
      Status.INVALID_ARGUMENT.withDescription("apexkv: " + DEPTH_LIMIT);

  private static final MethodDescriptor.Marshaller<TxnRequest> TXN =
      ProtoUtils.marshallerWithRecursionLimit(TxnRequest.getDefaultInstance(), MAX_NESTING);

  private RequestParser() {}

  /**
   * @throws StatusRuntimeException if the request is invalid
   */
  @SuppressWarnings("unchecked") // Q is TxnRequest for that method
  public static <Q> Q parse(MethodDescriptor<Q, ?> method, InputStream bytes) {
    boolean isTxn = method.equals(KVGrpc.getTxnMethod());
    try {
      return isTxn ? (Q) TXN.parse(bytes) : method.parseRequest(bytes);
    } catch (StatusRuntimeException invalid) {
      throw Status.INVALID_ARGUMENT
          .withDescription(
              "apexkv: can't parse the request; it must be valid protobuf, and "
                  + (isTxn ? DEPTH_LIMIT : "its strings must be UTF-8"))
          .asRuntimeException();
    }
  }
}
