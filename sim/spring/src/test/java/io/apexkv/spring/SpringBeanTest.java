package io.apexkv.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.junit.ApexTest;
import io.apexkv.junit.Faults;
import io.apexkv.junit.SimulatedCluster;
import io.apexkv.junit.Task;
import java.util.HashSet;
import java.util.Set;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** The Spring example of docs/guides/testing.md. */
class SpringBeanTest {

  record Invoices(ApexClient client, LockRegistry<?> locks) {
    long nextNumber() throws InterruptedException {
      while (true) {
        try {
          return locks.executeLocked("invoices", () -> client.increment("invoices", 1));
        } catch (ApexException unavailable) {
          // try again
        }
      }
    }
  }

  // begin: spring
  @ApexTest(seeds = 20, faults = Faults.ALL)
  void twoInstancesIssueTwoNumbers(SimulatedCluster cluster) {
    Set<Number> issued = new HashSet<>();
    Task instance =
        () -> {
          try (var context = new AnnotationConfigApplicationContext()) {
            context.registerBean(ApexClient.class, cluster::newClient);
            context.register(Invoices.class, ApexAutoConfiguration.class);
            context.refresh();
            issued.add(context.getBean(Invoices.class).nextNumber());
          }
        };
    cluster.runConcurrently(instance, instance);
    assertEquals(2, issued.size());
  }
  // end
}
