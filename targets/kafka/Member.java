// A client's part in the consumer group. It keeps track of what the open transaction has polled.
import cleave.CleaveClient.Fail;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

final class Member implements ConsumerRebalanceListener {
  private final Map<TopicPartition, Long> first = new HashMap<>();
  private final Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
  private boolean subscribed;
  private boolean revoked;
  private boolean joining;
  private KafkaConsumer<String, String> consumer;

  /** Kafka subscribes only to whole topics. The next poll joins the group. */
  Object subscribe(List<?> logs, Duration limit) throws Fail {
    subscribed = !logs.isEmpty();
    if (!subscribed) {
      leave();
      return logs;
    }
    try {
      if (consumer == null) {
        join();
      }
      consumer.listTopics(limit); // An ok without any answer of a broker would hide an outage.
    } catch (KafkaException error) {
      throw Client.unavailable(error);
    }
    return logs;
  }

  void leave() {
    Client.close(consumer);
    consumer = null;
    begin();
  }

  void begin() {
    first.clear();
    next.clear();
    revoked = false;
  }

  Map<String, List<Object>> poll() throws Fail {
    if (!subscribed) {
      throw new Fail("abort", "the client has not subscribed");
    }
    Map<String, List<Object>> logs = new TreeMap<>();
    try {
      if (consumer == null) {
        join();
      }
      // Joining takes several round trips, and goes on only during a poll.
      for (var one : consumer.poll(Duration.ofMillis(joining ? 100 : 10))) {
        logs.computeIfAbsent("k" + one.partition(), log -> new ArrayList<>())
            .add(List.of(one.offset(), Long.parseLong(one.value())));
        TopicPartition log = new TopicPartition(one.topic(), one.partition());
        first.putIfAbsent(log, one.offset());
        next.put(log, new OffsetAndMetadata(one.offset() + 1));
      }
    } catch (KafkaException error) {
      leave(); // The positions may have moved, and a new consumer begins at the committed ones.
      throw error;
    }
    if (revoked) {
      throw new Fail("conflict", "a rebalance took away a log that the transaction had polled");
    }
    return logs;
  }

  void addOffsetsTo(KafkaProducer<?, ?> producer) {
    if (!next.isEmpty()) {
      producer.sendOffsetsToTransaction(Map.copyOf(next), consumer.groupMetadata());
    }
  }

  /** An abort does not move the consumer back (KAFKA-17582). */
  void rewind() {
    try {
      first.forEach((log, offset) -> consumer.seek(log, offset));
    } catch (IllegalStateException | KafkaException error) {
      leave();
    }
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> logs) {
    revoked |= first.keySet().removeAll(logs);
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> logs) {
    joining = false;
  }

  private void join() {
    Map<String, String> own = new HashMap<>();
    own.put("group.id", Settings.TOPIC + "-group");
    own.put("group.protocol", Settings.text("GROUP_PROTOCOL"));
    own.put("max.poll.interval.ms", "6000");
    // In the new protocol, the broker sets these.
    if (Settings.text("GROUP_PROTOCOL").equals("classic")) {
      // By default, a broker refuses sessions under six seconds.
      own.put("session.timeout.ms", Settings.CONNECTED ? "6000" : "3000");
      own.put("heartbeat.interval.ms", "300");
    }
    joining = true;
    consumer = Settings.consumer(own);
    consumer.subscribe(List.of(Settings.TOPIC), this);
  }
}
