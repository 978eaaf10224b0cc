package io.apexkv.etcd.gateway;

import io.apexkv.console.text.JsonLine;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Errors in the form of etcd's gateway. */
final class GatewayErrors {

  static final Status TOO_LARGE =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large");
  static final Status TOO_MANY_REQUESTS =
      Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

  private GatewayErrors() {}

  /** An ApexKV-specific error, for which etcd has no message. */
  static Status own(Status kind, String message) {
    return kind.withDescription("apexkv: " + message);
  }

  static StatusRuntimeException refusal(Status kind, String message) {
    return own(kind, message).asRuntimeException();
  }

  static HttpResponseStatus httpStatus(Status status) {
    return switch (status.getCode()) {
      case OK -> HttpResponseStatus.OK;
      case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case FAILED_PRECONDITION -> HttpResponseStatus.PRECONDITION_FAILED;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case CANCELLED -> HttpResponseStatus.REQUEST_TIMEOUT;
      case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
    };
  }

  static String body(Status status) {
    return JsonLine.object(
        json -> {
          json.writeStringProperty("error", status.getDescription());
          json.writeStringProperty("message", status.getDescription());
          json.writeNumberProperty("code", status.getCode().value());
        });
  }

  /** The last line of a stream. */
  static String line(Status status) {
    return JsonLine.object(
        json -> {
          json.writeObjectPropertyStart("error");
          json.writeNumberProperty("grpc_code", status.getCode().value());
          json.writeNumberProperty("http_code", httpStatus(status).code());
          json.writeStringProperty("message", status.getDescription());
          json.writeStringProperty("http_status", httpStatus(status).reasonPhrase());
          json.writeNumberProperty("code", status.getCode().value());
          json.writeEndObject();
        });
  }
}
