// Turns the access of --connect into the settings of Kafka's clients. The URL wins over the user's
// client.properties, but neither can turn off the TLS or the login that the other asks for.
import cleave.Json;
import java.io.IOException;
import java.io.StringReader;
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
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

final class Access {
  private static final String JAAS = "sasl.jaas.config";
  private static final String PROTOCOL = "security.protocol";
  private static final String NAME_CHECK = "ssl.endpoint.identification.algorithm";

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
      // "none" is librdkafka's word for Java's empty value.
      settings.computeIfPresent(NAME_CHECK, (k, v) -> v.equalsIgnoreCase("none") ? "" : v);
      require(settings.getOrDefault(NAME_CHECK, "").matches("(?i)|https"),
          NAME_CHECK + " must be https or none");
      addCertificates();
      addLogin();
      // Kafka itself would ignore such settings, and connect in clear.
      Set<?> names = named.isBlank() ? settings.keySet() : options.keySet();
      boolean tls = has("TLS") || named.contains("SSL") || someBeginWith(names, "ssl.");
      boolean sasl = has("USER") || has("MECHANISM") || given("SCHEME").startsWith("sasl")
          || named.contains("SASL") || someBeginWith(names, "sasl.");
      require(!sasl || settings.containsKey(JAAS),
          "SASL needs a user and a password, or ?config=FILE with " + JAAS);
      require(!sasl || tls || named.contains("PLAINTEXT") || given("SCHEME").endsWith("plaintext"),
          "nothing says whether the login needs TLS: begin the URL with sasl_ssl:// or "
          + "sasl_plaintext://, or set " + PROTOCOL);
      String authorities = System.getenv("SSL_CERT_FILE"); // Java does not read it.
      if (tls && authorities != null && !someBeginWith(settings.keySet(), "ssl.truststore.")) {
        trust(authorities);
      }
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
    String check = settings.getOrDefault(NAME_CHECK, "https");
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

  /** Java would let the last of two values win. */
  private static Map<String, String> parse(String text) throws IOException {
    Map<String, String> all = new TreeMap<>();
    new Properties() {
      @Override
      public Object put(Object name, Object value) {
        String now = value.toString().trim();
        String before = all.put(name.toString(), now);
        require(before == null || before.equals(now),
            given("CONFIG") + " has more than one " + name);
        return before;
      }
    }.load(new StringReader(text));
    return all;
  }

  /** A name that no client of Kafka knows may be a misspelt request for TLS. */
  private void readFile() throws IOException {
    Set<String> known = new TreeSet<>(AdminClientConfig.configNames());
    known.addAll(ProducerConfig.configNames());
    known.addAll(ConsumerConfig.configNames());
    parse(given("TEXT_CONFIG")).forEach((name, value) -> {
      boolean provides = name.matches("config\\.providers.*");
      boolean ofRegistry = name.matches("(schema\\.registry|basic\\.auth)\\..*");
      // A word on a line of its own may be a password.
      require(known.contains(name) || provides || ofRegistry, given("CONFIG") + ": "
          + (value.isEmpty() ? "a line is no setting" : "Kafka's clients have no setting " + name));
      if (!provides && !name.matches("(security|ssl|sasl)\\..*|client\\.dns\\.lookup")) {
        ignored.add(name);
        return;
      }
      require(!value.isEmpty() || name.equals(NAME_CHECK) || name.endsWith(".password"),
          given("CONFIG") + ": " + name + " is empty");
      settings.put(name, value);
    });
    if (has("TLS")) {
      settings.remove(NAME_CHECK);
    }
  }

  private void trust(String authorities) {
    settings.keySet().removeIf(name -> name.startsWith("ssl.truststore."));
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", authorities);
  }

  private void addCertificates() throws IOException {
    if (has("CACERT")) {
      trust(given("CACERT"));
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
