// The variables KAFKA_* of kafka.json, and the producers and consumers that they configure.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final class Settings {
  /** The consumer group and the transactional ids are named after it. */
  static final String TOPIC = text("TOPIC");

  /** Only a cluster that the user runs has a prefix before the topic. */
  static final boolean CONNECTED = !text("PREFIX").isEmpty();

  /** HOST:PORT of all nodes. The first ones are the brokers, and the last three the voters. */
  private static final List<String> PEERS = List.of(text("NODES").split(","));

  /** Their hosts. */
  static final List<String> NODES = PEERS.stream().map(p -> p.replaceAll(":\\d+$", "")).toList();

  static {
    if (!CONNECTED) { // Cleave's own network has no name server to wait for.
      System.getProperties().putIfAbsent("jdk.net.hosts.file", "/etc/hosts");
    }
  }

  private Settings() {}

  static String text(String name) {
    return System.getenv("KAFKA_" + name);
  }

  static int number(String name) {
    return Integer.parseInt(text(name));
  }

  /** Call it before any class of Kafka logs. The setting java_options takes precedence. */
  static void logFrom(String level) {
    Map.of("defaultLogLevel", level, "showShortLogName", "true", "showDateTime", "true",
            "dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX")
        .forEach((k, v) -> System.getProperties().putIfAbsent("org.slf4j.simpleLogger." + k, v));
  }

  /** `limit` is the time of one operation. */
  static KafkaProducer<String, String> producer(Duration limit, Map<String, String> own) {
    Properties all = common();
    all.put("linger.ms", "0");
    all.put("buffer.memory", "1048576");
    all.put("max.block.ms", "" + limit.toMillis() * 3 / 4);
    all.put("delivery.timeout.ms", "" + Math.max(limit.toMillis(), number("REQUEST_MS")));
    all.putAll(own);
    return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
  }

  static KafkaConsumer<String, String> consumer(Map<String, String> own) {
    Properties all = common();
    all.put("isolation.level", text("ISOLATION"));
    all.put("enable.auto.commit", "false");
    all.put("allow.auto.create.topics", "false");
    all.put("fetch.max.wait.ms", "10");
    all.put("auto.offset.reset", "earliest");
    all.putAll(own);
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  private static Properties common() {
    Properties all = new Properties();
    all.put("bootstrap.servers", PEERS.stream().limit(number("BROKERS")).toList());
    all.put("enable.metrics.push", "false");
    all.put("metric.reporters", "");
    all.put("request.timeout.ms", text("REQUEST_MS"));
    all.put("metadata.max.age.ms", "1000");
    all.put("retry.backoff.ms", "20");
    all.put("retry.backoff.max.ms", "200");
    all.put("reconnect.backoff.max.ms", "200");
    if (CONNECTED) { // TLS and a login need more time than the limits below.
      all.putAll(new Access().settings);
      return all;
    }
    all.put("socket.connection.setup.timeout.ms", "500");
    all.put("socket.connection.setup.timeout.max.ms", "1000");
    return all;
  }
}
