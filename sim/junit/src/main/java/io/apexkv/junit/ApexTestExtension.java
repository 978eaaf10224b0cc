package io.apexkv.junit;

import io.apexkv.client.ApexClient;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.page.Origin;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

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
    FaultShrinker shrinker = new FaultShrinker();
    Stream<TestRun> runs =
        LongStream.range(test.seed(), test.seed() + test.seeds()).mapToObj(TestRun::ofSeed);
    // JUnit takes the next run only after the last one has ended, unless it runs them in parallel.
    if (context.getExecutionMode() == ExecutionMode.SAME_THREAD) {
      runs = Stream.concat(runs, shrinker.replays());
    }
    Set<String> reported = ConcurrentHashMap.newKeySet();
    return runs.map(run -> new OneSeed(run, test, shrinker, reported));
  }

  private static ApexTest annotation(Method method) {
    return AnnotationSupport.findAnnotation(method, ApexTest.class).orElseThrow();
  }

  /**
   * One run of the method.
   *
   * @param reported what the method's runs have already reported as unchecked
   */
  private record OneSeed(TestRun run, ApexTest test, FaultShrinker shrinker, Set<String> reported)
      implements TestTemplateInvocationContext {

    @Override
    public String getDisplayName(int invocationIndex) {
      return run.name();
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(new OneCluster(run, test, shrinker, reported));
    }
  }

  /** The cluster of one run. */
  private static final class OneCluster
      implements ParameterResolver,
          AfterTestExecutionCallback,
          TestExecutionExceptionHandler,
          LifecycleMethodExecutionExceptionHandler,
          AfterEachCallback {

    private final long seed;
    private final ApexTest test;
    private final SimulatedCluster cluster;
    private final TestRun run;
    private final FaultShrinker shrinker;
    private final Set<String> reported;

    /** Identifies the run's first failure; null while it has none. */
    private @Nullable String signature;

    OneCluster(TestRun run, ApexTest test, FaultShrinker shrinker, Set<String> reported) {
      this.reported = reported;
      this.run = run;
      this.shrinker = shrinker;
      this.seed = run.seed();
      this.test = test;
      this.cluster = SimulatedCluster.start(seed, test.servers(), test.groups(), test.faults());
      if (run.kind() != TestRun.Kind.SEED) {
        cluster.trouble().replay(run.faults());
      }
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
      if (context.getExecutionException().isEmpty() && signature == null) {
        try {
          cluster.verify(new StrictlySerializable(), /* isGuided= */ true);
          reportUnchecked(context);
        } catch (RuntimeException | AssertionError violation) {
          failed(violation, context);
        }
      }
    }

    /** Also prints it, because Maven and Gradle do not show report entries. */
    private void reportUnchecked(ExtensionContext context) {
      String unchecked = String.join(", ", cluster.unchecked());
      if (!unchecked.isEmpty() && reported.add(unchecked)) {
        context.publishReportEntry("apexkv.unchecked", unchecked);
        String method = context.getRequiredTestMethod().getName();
        System.err.println("In " + method + ", ApexKV has not checked: " + unchecked);
      }
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
        throws Throwable {
      if (failure instanceof TestAbortedException) {
        throw failure;
      }
      if (cluster.time().causeOfFailure() instanceof TestAbortedException inTask) {
        throw inTask;
      }
      failed(cluster.time().reasonFor(failure), context);
    }

    /** A trial only informs the shrinker. Any other run reports its failure. */
    private void failed(Throwable failure, ExtensionContext context) throws IOException {
      if (signature == null) {
        signature = FaultShrinker.signature(failure, context.getRequiredTestMethod());
      }
      if (run.kind() != TestRun.Kind.TRIAL) {
        throw told(failure, context);
      }
    }

    @Override
    public void handleBeforeEachMethodExecutionException(
        ExtensionContext context, Throwable failure) throws Throwable {
      handleTestExecutionException(context, failure);
    }

    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
        throws Throwable {
      handleTestExecutionException(context, failure);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      cluster.close();
      shrinker.ended(run, signature, cluster.trouble().injected());
    }

    /** The failure, with how to repeat it in its message: summaries show nothing else. */
    private AssertionError told(Throwable failure, ExtensionContext context) throws IOException {
      String message =
          (failure instanceof AssertionError ? failure.getMessage() : failure.toString())
              + timeline()
              + "\nTo repeat it alone: "
              + line()
              + "\n"
              + page(failure, context);
      AssertionError told =
          failure instanceof AssertionFailedError unequal
                  && unequal.isExpectedDefined()
                  && unequal.isActualDefined()
              ? new AssertionFailedError(
                  message, unequal.getExpected(), unequal.getActual(), failure)
              : new AssertionFailedError(message, failure);
      told.setStackTrace(failure.getStackTrace());
      return told;
    }

    private String timeline() {
      String lines = cluster.timeline();
      String heading = run.kind() == TestRun.Kind.SHRUNK ? shrinker.summary(run) : "Last events:";
      return lines.isEmpty() ? "" : "\n" + heading + "\n" + lines;
    }

    private String line() {
      return "@ApexTest(seed = "
          + seed
          + (seed == (int) seed ? "" : "L")
          + (test.faults() == Faults.NONE ? "" : ", faults = Faults." + test.faults())
          + (test.servers() == 3 ? "" : ", servers = " + test.servers())
          + (test.groups() == 1 ? "" : ", groups = " + test.groups())
          + ")";
    }

    private String page(Throwable failure, ExtensionContext context) throws IOException {
      Optional<String> folder = context.getConfigurationParameter(PAGES);
      if (folder.isEmpty()) {
        return "To see it: -D" + PAGES + "=FOLDER writes a page for the browser";
      }
      String name = context.getRequiredTestClass().getSimpleName();
      String title = name + "." + context.getRequiredTestMethod().getName() + ", seed " + seed;
      Path file =
          Path.of(
              folder.get(),
              title.replace(", seed ", run.kind() == TestRun.Kind.SHRUNK ? "-shrunk-" : "-")
                  + ".html");
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.writeString(
          file, cluster.page(new Origin(title, line(), ""), String.valueOf(failure.getMessage())));
      return "Page: " + file;
    }
  }
}
