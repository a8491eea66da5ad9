// `Server CONFIG FEATURES` completes the configuration, formats an empty disk, and runs the node.
// One JVM does it all, because a second one would take seconds. FEATURES is NAME=LEVEL with commas.
import java.io.Reader;
import java.io.Writer;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.StringJoiner;
import org.apache.kafka.server.common.MetadataVersion;

public final class Server {
  private static final String CLUSTER_ID = "Y2xlYXZlLWthZmthLXRlcw";

  public static void main(String[] arguments) throws Exception {
    Settings.logFrom("info");
    Properties config = new Properties();
    try (Reader in = Files.newBufferedReader(Path.of(arguments[0]))) {
      config.load(in);
    }
    addRoles(config);
    boolean old = MetadataVersion.LATEST_PRODUCTION.version().startsWith("3.");
    if (old && Settings.text("GROUP_PROTOCOL").equals("consumer")) {
      config.put("group.coordinator.rebalance.protocols", "classic,consumer");
    }
    String file = arguments[0] + ".complete";
    try (Writer out = Files.newBufferedWriter(Path.of(file))) {
      config.store(out, null);
    }
    if (!Files.exists(Path.of(config.getProperty("log.dirs"), "meta.properties"))) {
      format(file, arguments[1]);
    }
    kafka.Kafka.main(new String[] {file});
  }

  private static void addRoles(Properties config) {
    int id = Integer.parseInt(config.getProperty("node.id"));
    StringJoiner roles = new StringJoiner(",");
    StringJoiner listeners = new StringJoiner(",");
    StringJoiner voters = new StringJoiner(",");
    if (id <= Settings.number("BROKERS")) {
      roles.add("broker");
      listeners.add("PLAINTEXT://" + Settings.NODES.get(id - 1) + ":" + Settings.text("PORT"));
      config.put("advertised.listeners", listeners.toString());
    }
    for (int voter = Settings.NODES.size() - 2; voter <= Settings.NODES.size(); voter++) {
      String address = Settings.NODES.get(voter - 1) + ":" + Settings.text("CONTROLLER_PORT");
      voters.add(voter + "@" + address);
      if (voter == id) {
        roles.add("controller");
        listeners.add("CONTROLLER://" + address);
      }
    }
    config.put("process.roles", roles.toString());
    config.put("listeners", listeners.toString());
    config.put("controller.quorum.voters", voters.toString());
  }

  private static void format(String config, String features) throws ReflectiveOperationException {
    List<String> words = new ArrayList<>(List.of("format", "-t", CLUSTER_ID, "-c", config));
    for (String feature : features.split(",")) {
      if (!feature.isEmpty()) {
        words.addAll(List.of("--feature", feature));
      }
    }
    Object[] given = {words.toArray(String[]::new), System.out}; // 3.8 takes only the first.
    for (Method method : kafka.tools.StorageTool.class.getMethods()) {
      if (method.getName().equals("execute")) {
        int code = (int) method.invoke(null, Arrays.copyOf(given, method.getParameterCount()));
        if (code != 0) {
          System.exit(code);
        }
        return;
      }
    }
    throw new NoSuchMethodException("this release has no StorageTool.execute");
  }
}
