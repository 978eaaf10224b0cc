package io.apexkv.client.history;

import java.util.function.Consumer;

/** Hears the end of a call exactly once, on the sender's thread. It must neither wait nor throw. */
public interface HistoryCallback<T> {

  void succeeded(T result);

  void failed(HistoryFailure failure);

  /** One of two functions. */
  static <T> HistoryCallback<T> of(Consumer<T> success, Consumer<HistoryFailure> otherwise) {
    return new HistoryCallback<>() {
      @Override
      public void succeeded(T result) {
        success.accept(result);
      }

      @Override
      public void failed(HistoryFailure failure) {
        otherwise.accept(failure);
      }
    };
  }

  /** One for an earlier call, which goes on with its result and passes its failure on to this. */
  default <E> HistoryCallback<E> after(Consumer<E> next) {
    return of(next, this::failed);
  }
}
