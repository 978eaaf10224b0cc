package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.apexkv.kernel.Trace;
import io.apexkv.server.node.TraceLog;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node with the libraries and the logging of an application. */
@Tag("full")
@Tag("long")
class HostApplicationTest {
  @TempDir private Path directory;
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.apexkv");

  /** Runs in a class loader of its own. */
  public static final class Application implements Consumer<Path> {
    @Override
    public void accept(Path key) {
      try (ApexNode node = ApexNode.builder(key.resolveSibling("data")).tls(key).start()) {
        node.client().put("k", "v");
      }
    }
  }

  @SuppressWarnings("unchecked")
  private void runWithout(String classPrefix) throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith(classPrefix)) {
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      Object application =
          loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      ((Consumer<Path>) application)
          .accept(Files.writeString(directory.resolve("key"), "01".repeat(32)));
    }
  }

  private void logTo(Consumer<ILoggingEvent> lines) {
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent line) {
            lines.accept(line);
          }
        };
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopLogging() {
    logger.detachAndStopAllAppenders();
    logger.setLevel(Level.OFF);
  }

  @Test
  void tlsNeedsNoBouncyCastle() throws Exception {
    runWithout("org.bouncycastle");
  }

  @Test
  void anOldSlf4jIsNamed() {
    var failed =
        assertThrows(RuntimeException.class, () -> runWithout("org.slf4j.spi.LoggingEvent"));
    assertTrue(failed.toString().contains("needs SLF4J 2.0"), failed::toString);
  }

  @Test
  void aStartThatALibraryBreaksUnlocksTheDirectory() {
    ApexNode.start(directory).close();
    Thread starter = Thread.currentThread();
    logTo(
        _ -> {
          if (!Thread.currentThread().equals(starter)) {
            throw new NoSuchMethodError("planted");
          }
        });
    ApexNodeTest.assertRefused("NoSuchMethodError: planted", ApexNode.builder(directory));
    stopLogging();
    ApexNode.start(directory).close();
  }

  @Test
  void aMessageHasItsFieldsAndDoesNotRepeat() {
    ApexNode.start(directory).close();
    List<ILoggingEvent> lines = new CopyOnWriteArrayList<>();
    logTo(lines::add);
    for (int i = 0; i < 10; i++) {
      new TraceLog().trace(Trace.SERVER_DEAD, 0, 3, 900);
    }
    assertEquals(
        List.of("SERVER_DEAD: a member has stopped answering [server=3, suspectMillis=900]"),
        lines.stream().map(ILoggingEvent::getFormattedMessage).toList());
    assertEquals("server", lines.getFirst().getKeyValuePairs().getFirst().key);
  }
}
