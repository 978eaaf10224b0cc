import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Runs many commands of the build on the class path in one process, because a start of {@code
 * ./apex} costs more than most commands. Each line of input has the arguments of a command, with
 * tabs between them. Each answer is a line: exit code, output and errors, the last two in hex.
 */
public final class Commands {

  private Commands() {}

  public static void main(String[] args) throws Exception {
    Locale.setDefault(Locale.ROOT);
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    PrintStream answers = System.out;
    System.setIn(InputStream.nullInputStream());
    System.setOut(System.err);
    Method run =
        Class.forName("io.apexkv.cli.Main")
            .getDeclaredMethod(
                "run", String[].class, PrintStream.class, PrintStream.class, boolean.class);
    run.setAccessible(true);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      Object code = run.invoke(null, line.split("\t"), printing(out), printing(err), false);
      answers.println(code + " " + hex(out) + " " + hex(err));
    }
    System.exit(0);
  }

  private static PrintStream printing(ByteArrayOutputStream bytes) {
    return new PrintStream(bytes, true, UTF_8);
  }

  private static String hex(ByteArrayOutputStream bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }
}
