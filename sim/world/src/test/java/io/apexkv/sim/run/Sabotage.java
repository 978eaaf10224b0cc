package io.apexkv.sim.run;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Subjects with something wrong around a kernel that is right, for tests of the checks. */
public final class Sabotage {

  private Sabotage() {}

  /** Log writes are told to be durable, and are not: as if the kernel had asked for it so. */
  public static final SubjectFactory FORGETFUL_DISK =
      new SubjectFactory() {
        @Override
        public byte[] format(Config config) {
          return KernelSubject.FACTORY.format(config);
        }

        @Override
        public Subject boot(Config config, long seed, Host host, Lateness lateness) {
          return KernelSubject.FACTORY.boot(config, seed, forgetful(host), lateness);
        }
      };

  /** The same host, but that it takes no write to the log for a durable one. */
  private static Host forgetful(Host host) {
    InvocationHandler handler =
        (proxy, effect, arguments) -> {
          if (effect.getName().equals("diskWrite")
              && ((FileId) arguments[1]).kind() == FileId.Kind.WAL) {
            arguments[arguments.length - 1] = false;
          }
          try {
            return effect.invoke(host, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        };
    return (Host)
        Proxy.newProxyInstance(Host.class.getClassLoader(), new Class<?>[] {Host.class}, handler);
  }
}
