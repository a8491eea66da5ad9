// The loop of a client for Cleave, with its deadlines, reconnections and outcomes. See
// docs/your-own-client.md. No operation is ever retried. It needs only the JDK.
package cleave;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

public final class CleaveClient {
  /** One connection. */
  public interface Connection {
    /**
     * Returns the value of an `ok`, or false from a cas that found another value. After any
     * exception but a Fail, nobody knows whether the operation happened. An Error, a
     * NullPointerException or a ClassCastException ends the program, so that Cleave does not blame
     * the store for a mistake in the client.
     */
    Object invoke(Op op) throws Exception;

    /** Called after an error, perhaps while invoke still waits. */
    default void close() throws Exception {}

    /** The name or the address of the node that the connection has chosen itself. */
    default String servedBy() {
      return null;
    }
  }

  /**
   * One operation. The key is "" if the data type has none, and a number comes as its digits. The
   * value is what Json.parse returns.
   */
  public record Op(String f, String key, Object value, long deadlineNanos) {
    /** A timeout for the driver. It is never zero, which many drivers take for no limit. */
    public Duration timeLeft() {
      return Duration.ofNanos(Math.max(deadlineNanos - System.nanoTime(), 1_000_000));
    }

    /** An element of the value, such as the old (0) or the new (1) value of a cas. */
    public Object at(int index) {
      return ((List<?>) value).get(index);
    }
  }

  /** Says that the operation did not happen, and never will. */
  public static final class Fail extends Exception {
    private static final long serialVersionUID = 1;
    private final transient Map<String, Object> response = new LinkedHashMap<>();
    private boolean reconnects;

    /** The code is a word such as "mismatch" or "temporarily-unavailable". */
    public Fail(String code) {
      this(code, "");
    }

    public Fail(String code, String text) {
      super(code + ": " + text);
      response.putAll(failure("fail", code, text));
    }

    /** The value that a cas has found. */
    public Fail observed(Object value) {
      response.put("observed", value);
      return this;
    }

    public Fail reconnect() {
      reconnects = true;
      return this;
    }
  }

  /** Cleave replaces a client that answers late, so the answer must leave before the time is over. */
  private static final double SHARE_OF_TIMEOUT = 0.85;

  /**
   * The first connection gets all of this time. A later one gets a multiple of what the last one
   * took, so that an attempt which a fault has stalled does not keep a quick driver away for long.
   */
  private static final long MOST_CONNECT_NANOS = 30_000_000_000L;

  private static final int CONNECT_MARGIN = 3;

  private static OutputStream responses;

  private final ExecutorService workers = Executors.newCachedThreadPool();
  private final Set<Object> logged = new HashSet<>();
  private final Callable<? extends Connection> connect;
  private Connection connection;
  private CompletableFuture<Connection> attempt; // It may outlast several operations.
  private volatile long patienceNanos = MOST_CONNECT_NANOS;

  private CleaveClient(Callable<? extends Connection> connect) {
    this.connect = connect;
  }

  /**
   * `java cleave.CleaveClient CLASS ARGUMENTS` calls the main method of CLASS. A library may log
   * while that class loads, so standard output is reserved before.
   */
  public static void main(String[] words) throws Throwable {
    reserveOutput();
    Method main = Class.forName(words[0]).getMethod("main", String[].class);
    main.setAccessible(true);
    try {
      main.invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
    } catch (InvocationTargetException thrown) {
      exitFor(thrown.getCause());
    }
  }

  /**
   * Answers requests until the input ends, and then ends the program. What anybody prints from now
   * on goes to standard error.
   */
  public static void serve(Callable<? extends Connection> connect) {
    CleaveClient client = new CleaveClient(connect);
    readLines(line -> {
      if (!line.startsWith("{")) {
        throw new IllegalStateException("with \"shared_client\", call serveAll, and not serve");
      }
      client.respond("", (Map<?, ?>) Json.parse(line));
    });
  }

  /** Connects one client. It gets the words of "shared_client" for its node. */
  public interface Connector {
    Connection connect(List<String> words) throws Exception;
  }

  /**
   * Like serve, but for all clients at once. Client faults reach the sockets of the threads that a
   * Connection starts, so Connections must not share a driver's threads.
   */
  public static void serveAll(Connector connector) {
    Map<String, BlockingQueue<Map<?, ?>>> clients = new HashMap<>();
    readLines(line -> {
      if (line.startsWith("{")) {
        throw new IllegalStateException("serveAll needs \"shared_client\" in the target file");
      }
      String prefix = line.substring(0, line.indexOf(' ') + 1);
          Map<?, ?> message = (Map<?, ?>) Json.parse(line.substring(prefix.length()));
          if (message.get("open") instanceof List<?> given) {
            List<String> words = given.stream().map(Object::toString).toList();
            CleaveClient client = new CleaveClient(() -> connector.connect(words));
            BlockingQueue<Map<?, ?>> inbox = new LinkedBlockingQueue<>();
            clients.put(prefix, inbox);
            String name = (String) message.get("thread");
            new Thread(() -> client.serveOne(prefix, name, inbox)).start();
          } else if (message.containsKey("close")) {
            clients.remove(prefix).add(message);
          } else {
            clients.get(prefix).add(message);
          }
    });
  }

  private void serveOne(String prefix, String thread, BlockingQueue<Map<?, ?>> inbox) {
    try {
      Path name = Path.of("/proc/thread-self/comm");
      if (Files.exists(name)) {
        Files.writeString(name, thread);
      }
      for (Map<?, ?> next = inbox.take(); !next.containsKey("close"); next = inbox.take()) {
        respond(prefix, next);
      }
      dropConnection(); // Idle workers end by themselves.
    } catch (IOException | InterruptedException | RuntimeException | Error mistake) {
      exitFor(mistake);
    }
  }

  private interface LineHandler {
    void take(String line) throws IOException, InterruptedException;
  }

  private static void readLines(LineHandler handler) {
    try {
      reserveOutput();
      BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        handler.take(line);
      }
    } catch (IOException | InterruptedException | RuntimeException | Error mistake) {
      exitFor(mistake);
    }
    Runtime.getRuntime().halt(0); // The threads and hooks of a driver may never end.
  }

  private void respond(String prefix, Map<?, ?> request) throws IOException, InterruptedException {
    double nanos = ((Number) request.get("timeout_ms")).doubleValue() * 1e6 * SHARE_OF_TIMEOUT;
    String key = request.get("key") == null ? "" : request.get("key").toString();
    long deadline = System.nanoTime() + (long) nanos;
    Map<String, Object> response = new LinkedHashMap<>(Map.of("id", request.get("id")));
    response.putAll(answer(new Op((String) request.get("f"), key, request.get("value"), deadline)));
    byte[] line = (prefix + Json.write(response) + "\n").getBytes(UTF_8);
    synchronized (CleaveClient.class) {
      responses.write(line);
    }
  }

  private static void exitFor(Throwable mistake) {
    mistake.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  /** Java has no dup2. But closing standard output puts /dev/null in its place. */
  private static synchronized void reserveOutput() throws IOException {
    if (responses != null) {
      return;
    }
    System.setOut(System.err);
    responses = new FileOutputStream(FileDescriptor.out);
    try {
      OutputStream first = responses;
      responses = new FileOutputStream("/dev/stdout", true);
      first.close();
      // Some loggers write to FileDescriptor.out, or have kept the first System.out.
      Class<?> type = Class.forName("sun.misc.Unsafe");
      Field single = type.getDeclaredField("theUnsafe");
      single.setAccessible(true);
      Object unsafe = single.get(null);
      Field number = FileDescriptor.class.getDeclaredField("fd");
      Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, number);
      type.getMethod("putInt", Object.class, long.class, int.class)
          .invoke(unsafe, FileDescriptor.out, offset, 2);
    } catch (IOException | ReflectiveOperationException | RuntimeException refused) {
      System.err.println("Only System.out is sure to reach this log: " + refused);
    }
  }

  private static Map<String, Object> failure(String type, String error, String text) {
    Map<String, Object> response = new LinkedHashMap<>();
    response.put("type", type);
    response.put("error", error);
    response.put("text", text);
    return response;
  }

  private Map<String, Object> answer(Op op) throws InterruptedException {
    Map<String, Object> response = new LinkedHashMap<>();
    try {
      if (connection == null) {
        connection = connected(op);
      }
      Connection used = connection;
      Object value = within(op.deadlineNanos(), () -> used.invoke(op), late -> {});
      if (op.f().equals("cas") && Boolean.FALSE.equals(value)) {
        response.putAll(failure("fail", "mismatch", ""));
      } else {
        response.put("type", "ok");
        response.put("value", value);
      }
    } catch (ExecutionException | TimeoutException error) {
      response.putAll(outcomeOf(error));
    }
    if (connection != null && connection.servedBy() != null) {
      response.put("host", connection.servedBy());
    }
    return response;
  }

  /** Waits at most until the end of the operation. */
  private Connection connected(Op op)
      throws ExecutionException, InterruptedException, TimeoutException {
    boolean isOwn = attempt == null;
    if (isOwn) {
      CompletableFuture<Connection> result = attempt = new CompletableFuture<>();
      workers.execute(() -> tryToConnect(op, result));
    }
    try {
      Connection made = attempt.get(op.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
      attempt = null;
      return made;
    } catch (ExecutionException failed) {
      attempt = null;
      if (isOwn || !(failed.getCause().getCause() instanceof TimeoutException)) {
        throw failed;
      }
      return connected(op); // A later operation gets its own attempt.
    }
  }

  private void tryToConnect(Op op, CompletableFuture<Connection> result) {
    long began = System.nanoTime();
    long end = began + Math.max(patienceNanos, op.deadlineNanos() - began);
    Runnable learn =
        () ->
            patienceNanos =
                Math.min(CONNECT_MARGIN * (System.nanoTime() - began), MOST_CONNECT_NANOS);
    try {
      Connection made = within(end, connect, this::closeLater);
      learn.run();
      result.complete(made);
    } catch (ExecutionException refusal) { // It does not show how long it takes to connect.
      result.completeExceptionally(refusal.getCause());
    } catch (InterruptedException | TimeoutException late) {
      learn.run();
      result.completeExceptionally(new ExecutionException(late));
    }
  }

  /** It also ends in time if the work ignores its interruption. Then `late` gets the result. */
  private <T> T within(long deadlineNanos, Callable<? extends T> work, Consumer<T> late)
      throws ExecutionException, InterruptedException, TimeoutException {
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<?> task =
        workers.submit(
            () -> {
              try {
                result.complete(work.call());
              } catch (Throwable error) {
                result.completeExceptionally(new ExecutionException(error));
              }
            });
    try {
      return result.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException timeout) {
      task.cancel(true);
      result.thenAccept(late);
      throw timeout;
    }
  }

  /** Drops the connection, unless the error is a Fail that keeps it. */
  private Map<String, Object> outcomeOf(Exception thrown) {
    Throwable error = thrown instanceof ExecutionException ? thrown.getCause().getCause() : thrown;
    if (error instanceof Error
        || error instanceof NullPointerException
        || error instanceof ClassCastException) {
      exitFor(error);
    }
    // A driver may wrap the cause, and causes may form a circle.
    List<Throwable> causes = new ArrayList<>();
    for (Throwable one = error; one != null && !causes.contains(one); one = one.getCause()) {
      causes.add(one);
    }
    boolean sent = connection != null;
    String code = "crash";
    for (Throwable cause : causes) {
      if (cause instanceof Fail fail) {
        if (fail.reconnects) {
          dropConnection();
        }
        return fail.response;
      } else if (cause instanceof TimeoutException || cause instanceof SocketTimeoutException) {
        code = "timeout";
      } else if (cause instanceof SocketException
          || cause instanceof EOFException
          || cause instanceof ClosedChannelException) {
        code = "connection-closed";
      }
    }
    dropConnection();
    Map<String, Object> response =
        failure(sent ? "info" : "fail", sent ? code : "unreachable", error.toString());
    if (sent) {
      response.put("reusable", true);
    }
    if (logged.add(response.get("error"))) {
      System.err.println(error);
    }
    return response;
  }

  private void dropConnection() {
    if (connection != null) {
      closeLater(connection);
    }
    connection = null;
  }

  private void closeLater(Connection old) {
    workers.submit(
        () -> {
          old.close();
          return null;
        });
  }
}
