package io.apexkv.sim.mutants;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.util.function.Supplier;

/**
 * Work that runs on the classes of a {@link MutantLoader}. The two sides have different classes of
 * the same names, so the task and its result are copied by serialization.
 */
public interface LoaderTask<T extends Serializable> extends Supplier<T>, Serializable {
  /** Runs a copy of this task in the loader, on the calling thread. */
  @SuppressWarnings("unchecked") // the copy has this side's class of the result
  default T runIn(MutantLoader loader) {
    Object result = ((Supplier<?>) copy(this, loader)).get();
    return (T) copy(result, getClass().getClassLoader());
  }

  private static Object copy(Object value, ClassLoader target) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
        out.writeObject(value);
      }
      return new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())) {
        @Override
        protected Class<?> resolveClass(ObjectStreamClass type) throws ClassNotFoundException {
          return Class.forName(type.getName(), false, target);
        }
      }.readObject();
    } catch (IOException | ClassNotFoundException failed) {
      throw new IllegalStateException("a value can't be copied between class loaders", failed);
    }
  }
}
