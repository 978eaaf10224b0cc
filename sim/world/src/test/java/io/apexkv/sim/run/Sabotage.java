package io.apexkv.sim.run;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.sim.plan.Program;
import io.apexkv.sim.world.Lateness;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.SubjectFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Subjects with something wrong around a kernel that is right, for tests of the checks. */
public final class Sabotage {

  private Sabotage() {}

  /** Log writes are told to be durable, and are not: as if the kernel had asked for it so. */
  public static final SubjectFactory FORGETFUL_DISK =
      altering(
          "diskWrite",
          arguments -> {
            if (((FileId) arguments[1]).kind() == FileId.Kind.WAL) {
              arguments[arguments.length - 1] = false;
            }
          });

  /** The kernel is not told to hold the cluster's level. */
  static final SubjectFactory NOT_HELD =
      around(config -> config.with(Compatibility.DEFAULT), host -> host);

  /** The kernel is always told to hold the cluster's level. */
  static final SubjectFactory ALWAYS_HELD =
      around(config -> config.with(Program.HELD.compatibility()), host -> host);

  /** Changes the first frame of each {@code send} or {@code reply} in place. */
  static SubjectFactory alteringFrames(String effect, Consumer<ByteBuffer> change) {
    return altering(
        effect,
        arguments ->
            change.accept(
                ((ByteBuffer) arguments[1]).slice((int) arguments[2], (int) arguments[3])));
  }

  /** Kernels always say that this damage is open. */
  static SubjectFactory reporting(List<RepairTracker.Open> open) {
    return new SubjectFactory() {
      @Override
      public byte[] format(Config config, int level) {
        return KernelSubject.FACTORY.format(config, level);
      }

      @Override
      public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
        Subject subject = KernelSubject.FACTORY.boot(config, level, seed, host, lateness);
        InvocationHandler handler =
            (proxy, method, arguments) ->
                method.getName().equals("openDamage") ? open : method.invoke(subject, arguments);
        return (Subject)
            Proxy.newProxyInstance(
                Subject.class.getClassLoader(), new Class<?>[] {Subject.class}, handler);
      }
    };
  }

  /** The host gets one kind of effect with changed arguments. */
  static SubjectFactory altering(String name, Consumer<Object[]> change) {
    return around(config -> config, host -> altered(host, name, change));
  }

  private static SubjectFactory around(UnaryOperator<Config> configs, UnaryOperator<Host> hosts) {
    return new SubjectFactory() {
      @Override
      public byte[] format(Config config, int level) {
        return KernelSubject.FACTORY.format(config, level);
      }

      @Override
      public Subject boot(Config config, int level, long seed, Host host, Lateness lateness) {
        return KernelSubject.FACTORY.boot(
            configs.apply(config), level, seed, hosts.apply(host), lateness);
      }
    };
  }

  private static Host altered(Host host, String name, Consumer<Object[]> change) {
    InvocationHandler handler =
        (proxy, effect, arguments) -> {
          if (effect.getName().equals(name)) {
            change.accept(arguments);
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
