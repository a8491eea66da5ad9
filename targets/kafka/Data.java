// Data STEP: the topics and groups of runs in a Kafka that the user runs. A run has a second topic
// with one record, which tells `cleave heal` whose it is.
import cleave.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

public final class Data {
  private static final String PREFIX = Access.given("RUN_PREFIX");
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final String PATIENCE_MS = "" + PATIENCE.toMillis();

  /** Cleave reads 64 KiB of a list. */
  private static final int MOST_RUNS = 200;

  private final Access access = new Access();
  private final Admin admin;

  private Data() {
    Map<String, Object> all = new HashMap<>(access.settings);
    all.putAll(Map.of("enable.metrics.push", "false", "metric.reporters", "",
        "request.timeout.ms", PATIENCE_MS, "default.api.timeout.ms", PATIENCE_MS));
    admin = Admin.create(all);
  }

  public static void main(String[] arguments) {
    Settings.logFrom("off");
    try {
      Access.require(!PREFIX.isEmpty(), "without a prefix, the topics may be somebody else's");
      Access.require(PREFIX.matches("[\\w.-]+"), "?prefix= may have letters, digits, ., _ and -");
      if (arguments[0].equals("read")) {
        new Access();
        System.exit(0);
      }
      Data data = new Data();
      switch (arguments[0]) {
        case "check" -> data.check();
        case "create" -> data.create();
        case "show" -> print(Map.of("found", data.shows()));
        case "list" -> data.list();
        case "drop" -> data.drop();
        default -> Access.require(false, "there is no step " + arguments[0]);
      }
      System.exit(0);
    } catch (Exception error) {
      print(Map.of("error", explain(error)));
      System.exit(1);
    }
  }

  private static void print(Map<String, ?> line) {
    System.out.println(Json.write(line));
  }

  private static String explain(Throwable error) {
    if (error instanceof ExecutionException) {
      return explain(error.getCause());
    }
    Throwable cause = error;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    for (StackTraceElement call : cause.getStackTrace()) {
      if (call.getClassName().endsWith(".JaasConfig")) {
        return "sasl.jaas.config is malformed"; // Kafka's text may quote the password.
      }
    }
    String text = error.getMessage() + (cause == error ? "" : ": " + cause.getMessage());
    if (error instanceof AuthorizationException) {
      text += "\n  the account needs Create, Delete, Read and Write on the names that begin with "
          + Access.given("PREFIX") + "cleave_; ?prefix= chooses other names";
    } else if (error instanceof TimeoutException) {
      text += "\n  check that the listener has the TLS and SASL of your URL, and that this machine"
          + " reaches the names that the brokers advertise";
    }
    boolean own = error instanceof IllegalArgumentException;
    return own ? text : error.getClass().getSimpleName() + ": " + text;
  }

  private static boolean succeeds(Future<?> call, Class<?> harmless) throws Exception {
    try {
      call.get();
      return true;
    } catch (ExecutionException error) {
      if (!harmless.isInstance(error.getCause())) {
        throw error;
      }
      return false;
    }
  }

  /** They get the cluster's own settings, because those are what the user tests. */
  private List<NewTopic> newTopics() throws Exception {
    short replicas = (short) Math.min(3, admin.describeCluster().nodes().get().size());
    Access.require(Settings.text("PARTITIONS").matches("[1-9]\\d{0,5}"),
        "the setting partitions must be a whole number from 1");
    return List.of(new NewTopic(PREFIX + "owner", 1, replicas),
        new NewTopic(Settings.TOPIC, Settings.number("PARTITIONS"), replicas));
  }

  /** Unlike a list, which would only be empty, this fails if the account may not see the topic. */
  private boolean shows() throws Exception {
    var asked = admin.describeTopics(List.of(Settings.TOPIC)).allTopicNames();
    if (!succeeds(asked, UnknownTopicOrPartitionException.class)) {
      return false;
    }
    for (var one : asked.get().get(Settings.TOPIC).partitions()) {
      Access.require(one.leader() != null && !one.leader().isEmpty(),
          "partition " + one.partition() + " has no leader");
    }
    return true;
  }

  private void check() throws Exception {
    shows();
    admin.createTopics(newTopics(), new CreateTopicsOptions().validateOnly(true)).all().get();
    var brokers = admin.describeCluster().nodes().get().stream().map(n -> n.host() + ":" + n.port());
    List<String> plan = new ArrayList<>();
    plan.add("use the brokers " + String.join(", ", brokers.sorted().toList()));
    if (!access.ignored.isEmpty()) {
      plan.add("ignore " + String.join(", ", access.ignored) + " in " + Access.given("CONFIG"));
    }
    print(Map.of("account", access.account(), "tls", access.tls(), "plan", plan));
  }

  private void create() throws Exception {
    admin.createTopics(newTopics()).all().get();
    var own = Map.of("request.timeout.ms", PATIENCE_MS, "enable.idempotence", "false");
    try (var producer = Settings.producer(PATIENCE, own)) {
      producer.send(new ProducerRecord<>(PREFIX + "owner", "owner", Access.given("OWNER"))).get();
    }
  }

  @SuppressWarnings({"deprecation", "removal"}) // 3.8 lacks the successor.
  private List<String> groups() throws Exception {
    return admin.listConsumerGroups().all().get().stream().map(one -> one.groupId()).toList();
  }

  private void list() throws Exception {
    succeeds(admin.describeTopics(List.of(PREFIX)).allTopicNames(),
        UnknownTopicOrPartitionException.class);
    Set<String> topics = admin.listTopics().names().get();
    Set<String> names = new TreeSet<>(topics);
    names.addAll(groups());
    var shape = Pattern.compile(Pattern.quote(Access.given("PREFIX")) + "cleave_\\d{8}_\\w{12}_");
    var runs = names.stream().map(shape::matcher).filter(m -> m.lookingAt()).map(m -> m.group());
    try (var reader = Settings.consumer(Map.of("request.timeout.ms", PATIENCE_MS))) {
      for (String run : runs.distinct().limit(MOST_RUNS).toList()) {
        String owner = "";
        var log = new TopicPartition(run + "owner", 0);
        if (topics.contains(log.topic())) {
          reader.assign(List.of(log));
          while (reader.position(log) < reader.endOffsets(List.of(log)).get(log)) {
            for (var record : reader.poll(Duration.ofMillis(200))) {
              owner = record.value();
            }
          }
        }
        print(Map.of("prefix", run, "owner", owner));
      }
    }
  }

  private void deleteTopics(List<String> names) throws Exception {
    for (var call : admin.deleteTopics(names).topicNameValues().values()) {
      succeeds(call, UnknownTopicOrPartitionException.class);
    }
  }

  /** A group is not empty until the sessions of its members have ended. Cleave limits the time. */
  private void deleteGroup(String name) throws Exception {
    while (true) {
      try {
        succeeds(admin.deleteConsumerGroups(List.of(name)).all(), GroupIdNotFoundException.class);
        return;
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof GroupNotEmptyException)) {
          throw error;
        }
        Thread.sleep(500);
      }
    }
  }

  private void drop() throws Exception {
    var own = admin.listTopics().names().get().stream().filter(n -> n.startsWith(PREFIX)).toList();
    deleteTopics(own.stream().filter(name -> !name.endsWith("owner")).toList());
    for (String group : groups()) {
      if (group.startsWith(PREFIX)) {
        deleteGroup(group);
      }
    }
    deleteTopics(own.stream().filter(name -> name.endsWith("owner")).toList());
  }
}
