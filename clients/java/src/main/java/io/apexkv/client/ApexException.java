package io.apexkv.client;

/**
 * A request failed, or its outcome is unknown. After a {@link FailedException} you can safely try
 * again. After an {@link UnknownOutcomeException} try again only if applying the write twice does
 * no harm. A watch can also end with a {@link HistoryGoneException}.
 */
public abstract sealed class ApexException extends RuntimeException
    permits FailedException, HistoryGoneException, UnknownOutcomeException {

  ApexException(String message) {
    super(message);
  }

  ApexException(String message, Throwable cause) {
    super(message, cause);
  }
}
