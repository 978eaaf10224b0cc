package io.apexkv.http;

import io.apexkv.kernel.base.Nullable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Makes something when it is first needed, so that a node does not pay for unused endpoints. */
final class OnFirstUse<T> implements Supplier<T> {

  private final Supplier<T> maker;
  private @Nullable T made;

  OnFirstUse(Supplier<T> maker) {
    this.maker = maker;
  }

  @Override
  public synchronized T get() {
    if (made == null) {
      made = maker.get();
    }
    return made;
  }

  synchronized void ifMade(Consumer<T> action) {
    if (made != null) {
      action.accept(made);
    }
  }
}
