package io.apexkv.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.embedded.ApexNode;
import java.nio.file.Path;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs ShedLock's published test kit against an embedded node. */
class ApexLockProviderTest extends AbstractExtensibleLockProviderIntegrationTest {
  private final ApexNode node;
  private final ApexLockProvider provider;

  ApexLockProviderTest(@TempDir Path directory) {
    node = ApexNode.start(directory);
    provider = new ApexLockProvider(node.client(), "shedlock:");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return provider;
  }

  @Override
  protected void assertUnlocked(String name) {
    assertTrue(node.client().get("shedlock:" + name).isEmpty());
  }

  @Override
  protected void assertLocked(String name) {
    assertTrue(node.client().get("shedlock:" + name).isPresent());
  }

  @Test
  void aLateUnlockKeepsTheSuccessorsLock() {
    SimpleLock expired = provider.lock(lockConfig("job")).orElseThrow();
    node.client().delete("shedlock:job");
    assertTrue(provider.lock(lockConfig("job")).isPresent());
    expired.unlock();
    assertLocked("job");
  }
}
