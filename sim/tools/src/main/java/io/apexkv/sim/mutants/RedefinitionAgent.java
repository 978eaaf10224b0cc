package io.apexkv.sim.mutants;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that lets this JVM redefine its loaded classes. It needs the options {@code
 * -Djdk.attach.allowAttachSelf=true -XX:+EnableDynamicAgentLoading}, which the launcher passes to
 * {@code apex mutants}.
 */
public final class RedefinitionAgent {

  private static volatile @Nullable Instrumentation given;

  private RedefinitionAgent() {}

  /** Called by the virtual machine. */
  public static void agentmain(@Nullable String options, Instrumentation instrumentation) {
    given = instrumentation;
  }

  /** Attaches the agent if needed. Empty if this JVM does not allow self-attachment. */
  static synchronized Optional<Instrumentation> find() {
    if (given == null && Boolean.getBoolean("jdk.attach.allowAttachSelf")) {
      try {
        attach();
      } catch (IOException
          | AttachNotSupportedException
          | AgentLoadException
          | AgentInitializationException refused) {
        return Optional.empty();
      }
    }
    return Optional.ofNullable(given);
  }

  private static void attach()
      throws IOException,
          AttachNotSupportedException,
          AgentLoadException,
          AgentInitializationException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", RedefinitionAgent.class.getName());
    manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
    Path jar = Files.createTempFile("apex-agent", ".jar");
    jar.toFile().deleteOnExit(); // it joins the class path
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    VirtualMachine self = VirtualMachine.attach(Long.toString(ProcessHandle.current().pid()));
    try {
      self.loadAgent(jar.toString());
    } finally {
      self.detach();
    }
  }
}
