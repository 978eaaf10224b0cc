package io.apexkv.client;

/** The request was certainly not applied and never will be. */
public sealed class FailedException extends ApexException permits FencedException {

  FailedException(String message) {
    super(message);
  }

  FailedException(String message, Throwable cause) {
    super(message, cause);
  }

  /** The exception for the message of a request that has failed. */
  static FailedException of(String message) {
    boolean isFenced = message.startsWith("FENCED:") || message.startsWith("LEASE_ENDED:");
    return isFenced ? new FencedException(message) : new FailedException(message);
  }
}
