package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseOp;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.List;

/** The fields and methods of etcd's protocol that jetcd's generated classes lack. */
public final class ProtocolExtensions {

  /** Field of WatchCreateRequest. */
  public static final int WATCH_ID = 7;

  /** Field of WatchCreateRequest. */
  public static final int WANTS_FRAGMENTS = 8;

  /** Field of WatchResponse. */
  public static final int IS_FRAGMENT = 7;

  /** Field of HashKVResponse. */
  public static final int HASH_REVISION = 4;

  /** Fields of StatusResponse. */
  public static final int STORAGE_VERSION = 11;

  public static final int DB_SIZE_QUOTA = 12;
  public static final int DOWNGRADE_INFO = 13;

  /** Field of Compare. */
  public static final int COMPARED_LEASE = 8;

  /** The CompareTarget value for a lease comparison. */
  public static final int LEASE_TARGET = 4;

  /** Fields of AuthUserAddRequest. */
  public static final int USER_OPTIONS = 3;

  public static final int ADDED_HASH = 4;

  /** Field of AuthUserChangePasswordRequest. */
  public static final int CHANGED_HASH = 3;

  /** The encoded UserAddOptions of a user without a password. */
  public static final ByteString NO_PASSWORD = field(1, 1).toByteString();

  /** On the wire, a list of leases is a list of members that have only their ids. */
  public static final MethodDescriptor<Empty, MemberListResponse> LEASES =
      unary(
          "etcdserverpb.Lease/LeaseLeases",
          Empty.getDefaultInstance(),
          MemberListResponse.getDefaultInstance());

  /** gRPC's health check: takes a service name, and returns its status. */
  public static final MethodDescriptor<StringValue, Int32Value> HEALTH =
      unary(
          "grpc.health.v1.Health/Check",
          StringValue.getDefaultInstance(),
          Int32Value.getDefaultInstance());

  /** Like {@link #HEALTH}, as a stream. */
  public static final MethodDescriptor<StringValue, Int32Value> HEALTH_WATCH =
      HEALTH.toBuilder()
          .setFullMethodName("grpc.health.v1.Health/Watch")
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .build();

  /** Returns the statuses of all services, as unknown fields. */
  public static final MethodDescriptor<Empty, Empty> HEALTH_LIST =
      unary("grpc.health.v1.Health/List", Empty.getDefaultInstance(), Empty.getDefaultInstance());

  /** The names of each failing {@link HealthCheck}. This method is internal to the gateway. */
  public static final MethodDescriptor<Empty, StringValue> FAILED_CHECKS =
      unary("apexkv/FailedChecks", Empty.getDefaultInstance(), StringValue.getDefaultInstance());

  /** On the wire, a RangeStreamResponse is a ResponseOp with a Range. */
  public static final MethodDescriptor<RangeRequest, ResponseOp> RANGE_STREAM =
      unary(
              "etcdserverpb.KV/RangeStream",
              RangeRequest.getDefaultInstance(),
              ResponseOp.getDefaultInstance())
          .toBuilder()
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .build();

  /** On the wire, an AuthStatusResponse is a header with the next two fields. */
  public static final MethodDescriptor<Empty, AuthEnableResponse> AUTH_STATUS =
      unary(
          "etcdserverpb.Auth/AuthStatus",
          Empty.getDefaultInstance(),
          AuthEnableResponse.getDefaultInstance());

  public static final int AUTH_ENABLED = 2;
  public static final int AUTH_REVISION = 3;

  /** The text of /metrics. This method is internal to the gateway. */
  public static final MethodDescriptor<Empty, StringValue> METRICS =
      unary("apexkv/Metrics", Empty.getDefaultInstance(), StringValue.getDefaultInstance());

  private ProtocolExtensions() {}

  /** Reads a varint from a message's unknown fields; 0 if it is missing. */
  public static long number(Message message, int field) {
    List<Long> values = message.getUnknownFields().getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  /** Reads a string or message from a message's unknown fields; empty if it is missing. */
  public static ByteString bytes(Message message, int field) {
    List<ByteString> values = message.getUnknownFields().getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getLast();
  }

  /** Builds a string or message field, for a builder's {@code mergeUnknownFields}. */
  public static UnknownFieldSet field(int field, ByteString value) {
    return UnknownFieldSet.newBuilder()
        .addField(field, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build())
        .build();
  }

  /** Builds a varint field, for a builder's {@code mergeUnknownFields}. */
  public static UnknownFieldSet field(int field, long value) {
    return UnknownFieldSet.newBuilder()
        .addField(field, UnknownFieldSet.Field.newBuilder().addVarint(value).build())
        .build();
  }

  private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> unary(
      String name, Q request, R reply) {
    return MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(reply))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(name)
        .build();
  }
}
