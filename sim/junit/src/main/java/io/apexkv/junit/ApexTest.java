package io.apexkv.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that runs against a simulated cluster of its own.
 *
 * <pre>{@code
 * @ApexTest(seed = 42)
 * void countsOnce(ApexClient client, SimulatedCluster cluster) {
 *   client.put("visits", "1");
 *   cluster.killLeader();
 *   assertEquals("1", client.get("visits").orElseThrow());
 * }
 * }</pre>
 *
 * <p>The method may have any number of {@link io.apexkv.client.ApexClient} parameters, each a
 * client of its own, and a {@link SimulatedCluster}. The same seed gives the same run, to the last
 * byte, as long as the test uses one thread and {@linkplain SimulatedCluster#spawn tasks}. If it
 * fails, the seed is in the failure's message.
 *
 * <p>After the method, the cluster itself is {@linkplain SimulatedCluster#verify checked}. If the
 * test has used something that this check does not cover, a line on the standard error stream and
 * the report entry {@code apexkv.unchecked} name it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@TestTemplate
@ExtendWith(ApexTestExtension.class)
public @interface ApexTest {

  /** The seed of everything that luck decides. With several seeds: the first one. */
  long seed() default 1;

  /** How many times the test runs, each time with the next seed; at least 1. */
  int seeds() default 1;

  /** What goes wrong by itself. */
  Faults faults() default Faults.NONE;

  /** Servers of the cluster, 1 to 9. */
  int servers() default 3;

  /** Raft groups of the cluster, 1 to 16. Transactions may span them, as in a new cluster. */
  int groups() default 1;
}
