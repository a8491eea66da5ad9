// Client IP PORT: client.py in Java. It replaces Client.java of `cleave init --language java`.
import static java.nio.charset.StandardCharsets.UTF_8;

import cleave.CleaveClient;
import cleave.Json;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;

public class Client implements CleaveClient.Connection {
  private final Socket node;
  private final BufferedReader replies;

  Client(String ip, int port) throws IOException {
    node = new Socket(ip, port);
    replies = new BufferedReader(new InputStreamReader(node.getInputStream(), UTF_8));
  }

  @Override
  public Object invoke(CleaveClient.Op op) throws Exception {
    Map<String, Object> request = new HashMap<>(Map.of("f", op.f(), "key", op.key()));
    request.put("value", op.value());
    node.getOutputStream().write((Json.write(request) + "\n").getBytes(UTF_8));
    String line = replies.readLine();
    if (line == null) {
      throw new EOFException();
    }
    Map<?, ?> reply = (Map<?, ?>) Json.parse(line);
    if (reply.get("type").equals("ok")) {
      return reply.get("value");
    }
    if (!reply.get("type").equals("fail")) {
      throw new IOException((String) reply.get("error"));
    }
    CleaveClient.Fail fail = new CleaveClient.Fail((String) reply.get("error"));
    throw reply.containsKey("observed") ? fail.observed(reply.get("observed")) : fail;
  }

  @Override
  public void close() throws IOException {
    node.close();
  }

  public static void main(String[] words) {
    CleaveClient.serve(() -> new Client(words[0], Integer.parseInt(words[1])));
  }
}
