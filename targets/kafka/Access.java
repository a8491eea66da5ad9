// Turns the access of --connect into the settings of Kafka's clients. The URL wins over the user's
// client.properties, but neither can turn off the TLS or the login that the other asks for.
import cleave.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

final class Access {
  private static final String JAAS = "sasl.jaas.config";
  private static final String PROTOCOL = "security.protocol";

  final Map<String, String> settings = new TreeMap<>();

  /** A setting such as acks would change what the run tests. */
  final Set<String> ignored = new TreeSet<>();

  Access() {
    try {
      readFile();
      Map<?, ?> options = (Map<?, ?>) Json.parse(given("OPTIONS"));
      String named = protocolIn(settings) + " " + protocolIn(options);
      options.forEach((name, value) -> settings.put((String) name, (String) value));
      Path directory = Path.of(given("USER_DIRECTORY"));
      settings.replaceAll((k, v) -> k.endsWith(".location") ? directory.resolve(v).toString() : v);
      addCertificates();
      addLogin();
      // Kafka itself would ignore such settings, and connect in clear.
      Set<?> names = named.isBlank() ? settings.keySet() : options.keySet();
      boolean tls = has("TLS") || named.contains("SSL") || someBeginWith(names, "ssl.");
      boolean sasl = has("USER") || has("MECHANISM") || given("SCHEME").startsWith("sasl")
          || named.contains("SASL") || someBeginWith(names, "sasl.");
      require(!sasl || settings.containsKey(JAAS),
          "SASL needs a user and a password, or ?config=FILE with " + JAAS);
      settings.put(PROTOCOL, (sasl ? "SASL_" : "") + (tls ? "SSL" : "PLAINTEXT"));
      settings.put("bootstrap.servers", given("HOSTS"));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  static String given(String name) {
    return System.getenv().getOrDefault("CLEAVE_" + name, "");
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  String account() {
    if (!settings.get(PROTOCOL).startsWith("SASL")) {
      boolean shown = !tls().equals("none") && someBeginWith(settings.keySet(), "ssl.keystore.");
      return shown ? "the owner of the certificate" : "";
    }
    var name = Pattern.compile("\\busername\\s*=\\s*[\"']?([^\"'\\s;]+)").matcher(settings.get(JAAS));
    return (name.find() ? name.group(1) : "the account of " + JAAS)
        + " with " + settings.getOrDefault("sasl.mechanism", "GSSAPI");
  }

  String tls() {
    if (!settings.get(PROTOCOL).endsWith("SSL")) {
      return "none";
    }
    String check = settings.getOrDefault("ssl.endpoint.identification.algorithm", "https");
    return check.isBlank() ? "authority" : "verified";
  }

  private static boolean has(String name) {
    return !given(name).isEmpty();
  }

  private static boolean someBeginWith(Set<?> names, String start) {
    return names.stream().anyMatch(name -> name.toString().startsWith(start));
  }

  private static String protocolIn(Map<?, ?> some) {
    if (!some.containsKey(PROTOCOL)) {
      return "";
    }
    String name = some.get(PROTOCOL).toString().toUpperCase(Locale.ROOT);
    require(name.matches("(SASL_)?(PLAINTEXT|SSL)"),
        PROTOCOL + " must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
    return name;
  }

  private void readFile() throws IOException {
    Properties file = new Properties();
    if (has("CONFIG")) {
      try (var in = Files.newInputStream(Path.of(given("CONFIG")))) {
        file.load(in);
      }
    }
    var known = org.apache.kafka.clients.admin.AdminClientConfig.configNames();
    for (String name : file.stringPropertyNames()) {
      boolean secures = name.matches("(security|ssl|sasl)\\..*");
      require(!secures || known.contains(name), "Kafka's Java client has no setting " + name);
      if (secures || name.matches("config\\.providers.*|client\\.dns\\.lookup")) {
        settings.put(name, file.getProperty(name).trim());
      } else {
        ignored.add(name);
      }
    }
    if (has("TLS")) {
      settings.remove("ssl.endpoint.identification.algorithm");
    }
  }

  private void addCertificates() throws IOException {
    if (has("CACERT")) {
      settings.keySet().removeIf(name -> name.startsWith("ssl.truststore."));
      settings.put("ssl.truststore.type", "PEM");
      settings.put("ssl.truststore.location", given("CACERT"));
    }
    if (has("CERT")) {
      String key = Files.readString(Path.of(given(has("KEY") ? "KEY" : "CERT")));
      require(key.matches("(?s).*BEGIN (ENCRYPTED )?PRIVATE KEY.*"),
          "Kafka needs ?key=FILE in PKCS #8, which `openssl pkey -in FILE` prints");
      settings.keySet().removeIf(name -> name.startsWith("ssl.keystore."));
      settings.put("ssl.keystore.type", "PEM");
      settings.put("ssl.keystore.certificate.chain", Files.readString(Path.of(given("CERT"))));
      settings.put("ssl.keystore.key", key);
    }
  }

  private void addLogin() {
    if (has("MECHANISM")) {
      settings.put("sasl.mechanism", given("MECHANISM").toUpperCase(Locale.ROOT));
    }
    require(has("USER") == has("PASSWORD"),
        "a login needs both USER@ in the URL, and a password there or in CLEAVE_PASSWORD");
    if (!has("USER")) {
      return;
    }
    // PLAIN shows the password to the broker, so the user must ask for it.
    String mechanism = settings.computeIfAbsent("sasl.mechanism", name -> "SCRAM-SHA-512");
    require(mechanism.matches("PLAIN|SCRAM-SHA-(256|512)"),
        "with a password, the mechanism must be PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
    String module = mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram";
    settings.put(JAAS, "org.apache.kafka.common.security." + module + "LoginModule required"
        + " username=" + quoted(given("USER")) + " password=" + quoted(given("PASSWORD")) + ";");
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}
