// The client of languages_test.py, which says what it does. It logs as libraries do: while its
// class loads, through a stream that it has kept, and to the descriptor itself.
import cleave.CleaveClient;
import cleave.CleaveClient.Fail;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

public class Client implements CleaveClient.Connection {
  private static final PrintStream LOG = System.out;
  private final int number;

  static {
    LOG.println("noise");
  }

  Client() throws Exception {
    try (FileOutputStream connections = new FileOutputStream("connections", true)) {
      connections.write('.');
    }
    number = (int) Files.size(Path.of("connections"));
    if (Files.exists(Path.of("refuse"))) {
      throw new ConnectException();
    }
    if (Files.exists(Path.of("stall"))) {
      Thread.sleep(3_600_000);
    }
    while (Files.exists(Path.of("slow"))) {
      Thread.sleep(10);
    }
  }

  @Override
  public String servedBy() {
    return "n2";
  }

  @Override
  public Object invoke(CleaveClient.Op op) throws Exception {
    if (op.f().equals("read")) {
      LOG.println("noise");
      new FileOutputStream(FileDescriptor.out).write("noise\n".getBytes());
      return number;
    }
    if (op.f().equals("txn")) {
      return Arrays.asList(op.key(), op.value());
    }
    switch (op.key()) {
      case "empty" -> throw new Fail("mismatch").observed(null);
      case "typo" -> throw new NullPointerException();
      case "hang" -> Thread.sleep(3_600_000);
      case "fail" -> throw new Fail("conflict");
      case "definite" -> throw new IOException(new Fail("abort").reconnect());
      case "other" -> throw new IllegalStateException("other");
      case "reset" -> throw new IOException(new SocketException("Connection reset"));
      default -> {}
    }
    return op.f().equals("cas") ? false : null;
  }

  public static void main(String[] words) {
    if (words.length > 0) {
      CleaveClient.serveAll(own -> new Client());
    } else {
      CleaveClient.serve(Client::new);
    }
  }
}
