// Runs Cleave as a part of a test of JUnit 5:
//
//   Cleave.valid("test", "kv.json", "--nemesis", "kill");
//
// CLEAVE_PROGRAM names the program, and CLEAVE_STORE the folder for the runs. A test that cannot
// run is skipped, and fails in CI. Each run gets a new seed, unless --seed or CLEAVE_SEED has one.
package cleave;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

public final class Cleave {
  /** The option that keeps the files of each command apart from those of other tests. */
  private static final Map<String, String> FOLDER_OPTIONS =
      Map.of("test", "--store", "explore", "--store", "suite", "--output", "replay", "--output",
          "check", "--directory");

  private static final Pattern TOKEN = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"(:?)|[{}]");

  private Cleave() {}

  /** Fails the test unless the verdict is valid. */
  public static String valid(String command, Object... arguments) throws Exception {
    return expect("valid", command, arguments);
  }

  /**
   * Runs test, explore, suite, replay or check, and returns the result of --json. The test fails
   * unless it has this status, and then keeps the files of its runs.
   */
  public static String expect(String status, String command, Object... arguments) throws Exception {
    Path store = Path.of(variable("CLEAVE_STORE", System.getProperty("java.io.tmpdir")));
    Path folder = Files.createTempDirectory(Files.createDirectories(store), "cleave-");
    List<String> words = new ArrayList<>();
    words.addAll(List.of(variable("CLEAVE_PROGRAM", "cleave"), command, "--json"));
    if (!has(arguments, FOLDER_OPTIONS.get(command), "--history")) {
      words.addAll(List.of(FOLDER_OPTIONS.get(command), folder.toString()));
    }
    String seed = seedFor(command, arguments);
    if (!seed.isEmpty()) {
      words.addAll(List.of("--seed", seed));
    }
    Stream.of(arguments).forEach(argument -> words.add(argument.toString()));
    // Surefire speaks to its fork through the standard streams, so Cleave must not inherit them.
    File log = Files.createTempFile(store, "cleave-", ".log").toFile();
    log.deleteOnExit();
    Process cleave;
    try {
      cleave = new ProcessBuilder(words).redirectError(log).start();
    } catch (IOException absent) {
      Files.delete(folder);
      if (!variable("CLEAVE_PROGRAM", "").isEmpty()) {
        throw absent;
      }
      return skip("cleave is not in PATH");
    }
    // `check` has a result for each path.
    List<String> results = outputOf(cleave).lines().toList();
    String result =
        results.stream()
            .filter(one -> !textOf(one, "status").equals(status))
            .findFirst()
            .orElse(results.isEmpty() ? "" : results.get(0));
    String seen = textOf(result, "status");
    String message = textOf(result, "message");
    boolean passed = seen.equals(status) && (!seen.equals("valid") || cleave.waitFor() == 0);
    if (!passed && !seen.equals("unsupported")) {
      System.err.print(new String(Files.readAllBytes(log.toPath()), UTF_8));
      String note = seed.isEmpty() ? "" : "\n  seed: CLEAVE_SEED=" + seed;
      fail("cleave exited with " + cleave.waitFor() + ": " + message + note);
    }
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    }
    if (passed && result.contains("\"impossible\":[{")) {
      System.err.println(message); // It names the faults that this machine cannot inject.
    }
    return passed ? result : skip(message);
  }

  private static boolean has(Object[] arguments, String... options) {
    return Stream.of(arguments)
        .map(argument -> argument.toString().split("=", 2)[0])
        .anyMatch(List.of(options)::contains);
  }

  /** A suite run that may be resumed or merged chooses its own seed. */
  private static String seedFor(String command, Object[] arguments) {
    if (List.of("replay", "check").contains(command)
        || has(arguments, "--seed", "--history", "--output", "--shard")) {
      return "";
    }
    return variable("CLEAVE_SEED", String.valueOf(new Random().nextInt(1_000_000_000)));
  }

  /** If the JVM dies, Cleave notices that the pipe is closed, and ends by itself. */
  private static String outputOf(Process cleave)
      throws IOException, InterruptedException, ExecutionException {
    cleave.getOutputStream().close();
    // A read ignores the interruption by which @Timeout ends a test.
    FutureTask<byte[]> output = new FutureTask<>(cleave.getInputStream()::readAllBytes);
    new Thread(output).start();
    try {
      String text = new String(output.get(), UTF_8);
      cleave.waitFor();
      return text;
    } finally {
      cleave.toHandle().destroy();
    }
  }

  private static String skip(String reason) {
    // Jenkins and TeamCity set BUILD_NUMBER, and Azure Pipelines TF_BUILD.
    for (String name : new String[] {"CI", "BUILD_NUMBER", "TF_BUILD"}) {
      if (!variable(name, "0").matches("0|false")) {
        fail(reason);
      }
    }
    assumeTrue(false, reason);
    return "";
  }

  private static String variable(String name, String otherwise) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? otherwise : value;
  }

  /** A text at the top of a JSON object; "" if there is none. */
  private static String textOf(String json, String key) {
    int depth = 0;
    for (Matcher token = TOKEN.matcher(json); token.find(); ) {
      if (token.group(1) == null) {
        depth += token.group().equals("{") ? 1 : -1;
      } else if (depth == 1 && token.group().equals('"' + key + "\":") && token.find()) {
        return Pattern.compile("\\\\(.)")
            .matcher(token.group(1))
            .replaceAll(one -> one.group(1).equals("n") ? "\n" : "$1");
      }
    }
    return "";
  }
}
