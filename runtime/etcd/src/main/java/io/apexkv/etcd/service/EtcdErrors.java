package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's errors. Its clients compare the texts, so they are part of the protocol. */
final class EtcdErrors {

  static final Status EMPTY_KEY = invalid("key is not provided");
  static final Status KEY_NOT_FOUND = invalid("key not found");
  static final Status VALUE_PROVIDED = invalid("value is provided");
  static final Status LEASE_PROVIDED = invalid("lease is provided");
  static final Status TOO_MANY_OPERATIONS = invalid("too many operations in txn request");
  static final Status DUPLICATE_KEY = invalid("duplicate key given in txn request");
  static final Status INVALID_SORT = invalid("invalid sort option");
  static final Status TOO_LARGE = invalid("request is too large");
  static final Status COMPACTED =
      error(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted");
  static final Status FUTURE =
      error(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision");
  static final Status NO_SPACE = error(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
  static final Status TOO_MANY_REQUESTS = error(Status.RESOURCE_EXHAUSTED, "too many requests");
  static final Status NO_MEMBER = error(Status.NOT_FOUND, "member not found");
  static final Status NO_LEASE = error(Status.NOT_FOUND, "requested lease not found");
  static final Status LEASE_EXISTS = error(Status.FAILED_PRECONDITION, "lease already exists");
  static final Status LEARNER = error(Status.FAILED_PRECONDITION, "rpc not supported for learner");
  static final Status REPLY_TOO_LARGE =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "apexkv: the call needs over "
              + Integer.MAX_VALUE
              + " bytes; read with a limit, or use RangeStream or fragments");
  static final Status LEASE_TOO_LONG = error(Status.OUT_OF_RANGE, "too large lease TTL");
  static final Status PERMISSION_DENIED = error(Status.PERMISSION_DENIED, "permission denied");
  static final Status NO_USER_NAME = invalid("user name is empty");
  static final Status INVALID_TOKEN = error(Status.UNAUTHENTICATED, "invalid auth token");
  static final Status NO_LEADER = error(Status.UNAVAILABLE, "no leader");
  static final Status STOPPED = error(Status.UNAVAILABLE, "server stopped");
  static final Status TIMEOUT = error(Status.UNAVAILABLE, "request timed out");

  /** Not {@link #NO_LEADER}, after which Go's client gives its watches up. */
  static final Status NO_CLUSTER =
      Status.UNAVAILABLE.withDescription("apexkv: the endpoint reaches no leader; see its log");

  /** After UNAVAILABLE, a client that has a password logs in, and resumes its streams. */
  static final Status AUTH_WAS_ENABLED =
      Status.UNAVAILABLE.withDescription(
          "apexkv: authentication was enabled; log in and call again");

  /** Not UNAVAILABLE: clients would resume their watches in a new keyspace, at old revisions. */
  static final Status NO_KEYSPACE =
      Status.FAILED_PRECONDITION.withDescription("apexkv: the endpoint's keyspace was dropped");

  private static final Logger LOG = LoggerFactory.getLogger(EtcdErrors.class);

  private EtcdErrors() {}

  /** Rejects the current call unless the condition holds. */
  static void require(boolean holds, Status otherwise) {
    requireNone(holds ? null : otherwise);
  }

  static void requireNone(@Nullable Status refusal) {
    if (refusal != null) {
      throw refusal.asRuntimeException();
    }
  }

  static Status of(HistoryFailure failure) {
    return switch (failure.reason()) {
      case COMPACTED -> COMPACTED;
      case FUTURE -> FUTURE;
      case NO_LEASE -> NO_LEASE;
      case LEASE_EXISTS -> LEASE_EXISTS;
      case NO_KEY -> KEY_NOT_FOUND;
      case NO_KEYSPACE -> NO_KEYSPACE;
      case UNKNOWN -> logged(TIMEOUT, failure);
      case FAILED -> logged(ofFailed(failure.message()), failure);
      default -> unavailable(failure.message());
    };
  }

  /** The client retries after BUSY and NO_LEADER, so a timeout is reported by its last error. */
  private static Status ofFailed(String message) {
    if (ErrorWord.TOO_LARGE.matches(message)) {
      return ErrorCause.TOO_MANY_STEPS.matches(message) ? TOO_MANY_OPERATIONS : TOO_LARGE;
    }
    String last = ErrorCause.unwrap(message);
    if (ErrorCause.DATA_LOST.matches(last)) {
      return Status.DATA_LOSS.withDescription("apexkv: " + ErrorWord.sentence(last));
    }
    if (ErrorWord.LOG_FULL.matches(last)
        || ErrorCause.LEADER_MEMORY_FULL.matches(last)
        || ErrorCause.MAJORITY_MEMORY_FULL.matches(last)) {
      return NO_SPACE;
    }
    if (ErrorWord.BUSY.matches(message)) {
      return TOO_MANY_REQUESTS;
    }
    if (ErrorWord.NO_LEADER.matches(last)) {
      return NO_LEADER;
    }
    return ErrorCause.TIMEOUT.matches(message) ? TIMEOUT : unavailable(message);
  }

  /** Logs the cause, which etcd's fixed error messages cannot carry. */
  private static Status logged(Status status, HistoryFailure failure) {
    LOG.warn("a call ends with '{}': {}", status.getDescription(), failure.message());
    return status;
  }

  private static Status unavailable(String message) {
    return Status.UNAVAILABLE.withDescription("apexkv: " + message);
  }

  static Status invalid(String text) {
    return error(Status.INVALID_ARGUMENT, text);
  }

  static Status error(Status code, String text) {
    return code.withDescription("etcdserver: " + text);
  }
}
