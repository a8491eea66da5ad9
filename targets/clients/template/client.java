// Client IP PORT: the operations of @NAME@. See docs/your-own-client.md.
import static java.nio.charset.StandardCharsets.UTF_8;

import cleave.CleaveClient;
import cleave.CleaveClient.Fail;
import cleave.CleaveClient.Op;
import cleave.Json;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

public class Client implements CleaveClient.Connection {
  private final String server;

  // Connect with your driver here, and switch its retries off.
  Client(String ip, String port) {
    System.setProperty("sun.net.http.retryPost", "false");
    server = "http://" + ip + ":" + port + "/";
  }

  private Object post(Op op, Map<String, Object> body) throws Exception {
    var request = (HttpURLConnection) URI.create(server + op.key()).toURL().openConnection();
    request.setDoOutput(true);
    request.setReadTimeout((int) op.timeLeft().toMillis());
    try {
      request.connect();
    } catch (ConnectException refused) {
      throw new Fail("connection-refused");
    }
    request.getOutputStream().write(Json.write(body).getBytes(UTF_8));
    return Json.parse(new String(request.getInputStream().readAllBytes(), UTF_8));
  }

  @Override
  public Object invoke(Op op) throws Exception {
    switch (op.f()) {
      case "read":
        return post(op, Map.of());
      case "write":
        post(op, Collections.singletonMap("set", op.value()));
        return null;
      case "cas":
        Map<String, Object> swap = new HashMap<>();
        swap.put("if", op.at(0));
        swap.put("set", op.at(1));
        Object old = post(op, swap);
        if (!Objects.equals(old, op.at(0))) {
          throw new Fail("mismatch").observed(old);
        }
        return null;
      default:
        throw new AssertionError("the client has no " + op.f());
    }
  }

  public static void main(String[] words) {
    CleaveClient.serve(() -> new Client(words[0], words[1]));
  }
}
