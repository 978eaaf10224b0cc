package io.apexkv.junit;

import io.apexkv.client.ApexClient;
import io.apexkv.sim.page.Origin;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/** Runs a method once for each seed, each time with a cluster of its own. See {@link ApexTest}. */
final class ApexTestExtension implements TestTemplateInvocationContextProvider {

  /** The JUnit parameter, or system property, that names a folder for the pages of failed tests. */
  static final String PAGES = "apexkv.pages";

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    ApexTest test = annotation(context.getRequiredTestMethod());
    if (test.seeds() < 1) {
      throw new IllegalArgumentException("a test has at least 1 seed, not " + test.seeds());
    }
    return LongStream.range(test.seed(), test.seed() + test.seeds())
        .mapToObj(seed -> new OneSeed(seed, test));
  }

  private static ApexTest annotation(Method method) {
    return AnnotationSupport.findAnnotation(method, ApexTest.class).orElseThrow();
  }

  /** One run of the method. */
  private record OneSeed(long seed, ApexTest test) implements TestTemplateInvocationContext {

    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(new OneCluster(seed, test));
    }
  }

  /** The cluster of one run, started for the first parameter that needs it. */
  private static final class OneCluster
      implements ParameterResolver,
          AfterTestExecutionCallback,
          TestExecutionExceptionHandler,
          AfterEachCallback {

    private final long seed;
    private final ApexTest test;
    private final SimulatedCluster cluster;

    OneCluster(long seed, ApexTest test) {
      this.seed = seed;
      this.test = test;
      this.cluster = SimulatedCluster.start(seed, test.servers(), test.faults());
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      Class<?> type = parameter.getParameter().getType();
      return type == ApexClient.class || type == SimulatedCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == ApexClient.class ? cluster.newClient() : cluster;
    }

    /** The method is over: now the cluster is judged, unless the test has failed anyway. */
    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
      if (context.getExecutionException().isEmpty()) {
        try {
          cluster.verify();
        } catch (RuntimeException violation) {
          throw told(violation, context);
        }
      }
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
        throws Throwable {
      throw told(failure, context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      cluster.close();
    }

    /** The same failure, which now says how to repeat it. */
    private <T extends Throwable> T told(T failure, ExtensionContext context) throws IOException {
      failure.addSuppressed(
          new HowToRepeat(
              "seed " + seed + ". To repeat it alone: " + line() + page(failure, context)));
      return failure;
    }

    private String line() {
      return "@ApexTest(seed = "
          + seed
          + (seed == (int) seed ? "" : "L")
          + (test.faults() == Faults.NONE ? "" : ", faults = Faults." + test.faults())
          + (test.servers() == 3 ? "" : ", servers = " + test.servers())
          + ")";
    }

    private String page(Throwable failure, ExtensionContext context) throws IOException {
      Optional<String> folder = context.getConfigurationParameter(PAGES);
      if (folder.isEmpty()) {
        return ". To see it: -D" + PAGES + "=FOLDER writes a page for the browser";
      }
      String name = context.getRequiredTestClass().getSimpleName();
      String title = name + "." + context.getRequiredTestMethod().getName() + ", seed " + seed;
      Path file = Path.of(folder.get(), title.replace(", seed ", "-") + ".html");
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.writeString(
          file, cluster.page(new Origin(title, line(), ""), String.valueOf(failure.getMessage())));
      return ". Page: " + file;
    }
  }

  /** Says how to repeat a failure; it has no stack of its own. */
  private static final class HowToRepeat extends RuntimeException {

    private final String advice;

    HowToRepeat(String advice) {
      super(advice, null, false, false);
      this.advice = advice;
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // its class says nothing to the reader
    public String toString() {
      return advice;
    }
  }
}
