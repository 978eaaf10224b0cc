package io.apexkv.client.history;

import java.util.function.Consumer;

/** Receives a call's result exactly once, on the sender's thread. Must not block or throw. */
public interface HistoryCallback<T> {

  void succeeded(T result);

  void failed(HistoryFailure failure);

  /** Creates a callback from a success handler and a failure handler. */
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

  /** Chains a preceding call: its result goes to {@code next}, and its failure to this callback. */
  default <E> HistoryCallback<E> after(Consumer<E> next) {
    return of(next, this::failed);
  }
}
