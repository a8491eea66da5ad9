// The data type `log` on Kafka's Java client. The log "k3" is partition 3 of one topic. README.md
// gives the reason for the outcome of each exception.
import cleave.CleaveClient;
import cleave.CleaveClient.Fail;
import cleave.CleaveClient.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;

public final class Client implements CleaveClient.Connection {
  /** Transactions are open all the time. One that is open for longer holds the consumers up. */
  private static final long USUAL_TRANSACTION_NANOS = 2_000_000_000;

  private record End(long offset, long sinceNanos) {}

  private static final Map<TopicPartition, End> ENDS = new ConcurrentHashMap<>();

  private final Member member = new Member();
  private final Transactions transactions = new Transactions(member);
  private KafkaProducer<String, String> producer;
  private KafkaConsumer<String, String> reader;
  private KafkaConsumer<String, String> dirtyReader;

  public static void main(String[] arguments) {
    Settings.logFrom(Settings.CONNECTED ? "warn" : "error");
    CleaveClient.serveAll(words -> new Client());
  }

  @Override
  public synchronized Object invoke(Op op) throws Exception {
    return switch (op.f()) {
      case "send" -> send(op);
      case "poll" -> poll(op, partition(op.key()), ((Number) op.value()).longValue());
      case "txn" -> transactions.run(op);
      case "subscribe" -> member.subscribe((List<?>) op.value(), patience(op));
      default -> throw new Fail("not-supported", op.f());
    };
  }

  /** It waits for the interrupted operation, because a consumer is not safe for two threads. */
  @Override
  public synchronized void close() {
    transactions.close();
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
    member.leave();
    close(reader);
    close(dirtyReader);
  }

  @SuppressWarnings("deprecation") // 3.8 lacks the successor.
  static void close(KafkaConsumer<?, ?> consumer) {
    try {
      if (consumer != null) {
        consumer.close(Duration.ofMillis(100));
      }
    } catch (KafkaException error) {
      System.err.println(error);
    }
  }

  static TopicPartition partition(Object log) {
    int number = Integer.parseInt(log.toString().replace("k", ""));
    if (number >= Settings.number("PARTITIONS")) {
      // An Error ends the client, so that the store is not blamed.
      throw new Error("the topic has no partition for " + log + ": raise the setting partitions");
    }
    return new TopicPartition(Settings.TOPIC, number);
  }

  /** A wait must end before the operation does, or the outcome would be unknown. */
  static Duration patience(Op op) {
    return op.timeLeft().multipliedBy(9).dividedBy(10);
  }

  static Fail unavailable(Object why) {
    return new Fail("temporarily-unavailable", why.toString());
  }

  /** Returns the offset. */
  static long append(KafkaProducer<String, String> producer, Object log, Object value, Op op)
      throws Exception {
    int number = partition(log).partition();
    return producer
        .send(new ProducerRecord<>(Settings.TOPIC, number, null, value.toString()))
        .get(patience(op).toNanos(), TimeUnit.NANOSECONDS)
        .offset();
  }

  private long send(Op op) throws Exception {
    String acks = Settings.text("ACKS");
    int retries = Settings.number("RETRIES");
    try {
      if (producer == null) {
        // Kafka refuses idempotence without the other two.
        boolean once =
            Settings.text("IDEMPOTENCE").equals("true") && acks.equals("all") && retries > 0;
        var own = Map.of("acks", acks, "retries", "" + retries, "enable.idempotence", "" + once);
        producer = Settings.producer(op.timeLeft(), own);
      }
      producer.partitionsFor(Settings.TOPIC);
    } catch (KafkaException error) {
      throw unavailable(error);
    }
    try {
      return append(producer, op.key(), op.value(), op);
    } catch (ExecutionException error) {
      // The error is that of the last attempt, and says nothing about earlier ones.
      if (retries == 0 && error.getCause() instanceof NotEnoughReplicasException) {
        throw unavailable(error.getCause());
      }
      throw error;
    }
  }

  /** Kafka's poll is also empty if no broker answers. So only the leader's end offset allows []. */
  private List<Object> poll(Op op, TopicPartition log, long offset) throws Fail {
    long deadline = System.nanoTime() + patience(op).toNanos();
    List<Object> records = new ArrayList<>();
    try {
      if (reader == null) {
        reader = Settings.consumer(Map.of());
      }
      reader.assign(List.of(log));
      reader.seek(log, offset);
      long end = endOf(reader, log, op);
      while (records.isEmpty() && offset < end && reader.position(log, patience(op)) < end) {
        if (System.nanoTime() - deadline > 0) {
          throw unavailable("no fetch was answered");
        }
        for (var one : reader.poll(Duration.ofMillis(20))) {
          // After a truncation, the consumer may go back by itself.
          if (one.offset() >= offset) {
            records.add(List.of(one.offset(), Long.parseLong(one.value())));
          }
        }
      }
      if (records.isEmpty() && isHeldUp(op, log, end)) {
        throw unavailable("an open transaction hides the end of the log");
      }
    } catch (KafkaException error) {
      throw unavailable(error);
    }
    return records;
  }

  /** Committed records behind an open transaction are late, and must not count as lost. */
  private boolean isHeldUp(Op op, TopicPartition log, long end) throws Fail {
    long now = System.nanoTime();
    End known = ENDS.merge(log, new End(end, now), (old, next) -> old.offset == end ? old : next);
    if (now - known.sinceNanos < USUAL_TRANSACTION_NANOS) {
      return false;
    }
    if (dirtyReader == null) {
      dirtyReader = Settings.consumer(Map.of("isolation.level", "read_uncommitted"));
    }
    return endOf(dirtyReader, log, op) > end;
  }

  /** Without any time left, the consumer may return no offset instead of an exception. */
  private static long endOf(KafkaConsumer<?, ?> consumer, TopicPartition log, Op op) throws Fail {
    Long end = consumer.endOffsets(List.of(log), patience(op)).get(log);
    if (end == null) {
      throw unavailable("no time was left to ask for the end of the log");
    }
    return end;
  }
}
