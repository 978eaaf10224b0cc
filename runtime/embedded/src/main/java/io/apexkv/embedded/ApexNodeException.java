package io.apexkv.embedded;

/** An embedded node could not start, or has halted. The message says why, and what to do. */
public final class ApexNodeException extends RuntimeException {
  ApexNodeException(String message) {
    super(message);
  }

  ApexNodeException(String message, Throwable cause) {
    super(message, cause);
  }
}
