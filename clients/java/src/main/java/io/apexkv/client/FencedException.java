package io.apexkv.client;

/**
 * A write was not applied, because its token does not hold the lock, or its lease has ended. Do not
 * send it again: somebody else may have taken over.
 */
public final class FencedException extends FailedException {

  FencedException(String message) {
    super(message);
  }

  FencedException(String message, Throwable cause) {
    super(message, cause);
  }
}
