// A client's transactional producer. Only commitTransaction can make records visible, so a
// transaction has failed after any earlier error, and is unknown after any error of that call.
import cleave.CleaveClient.Fail;
import cleave.CleaveClient.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;

final class Transactions {
  /** A successor with the same id fences a closed producer, and ends its open transaction. */
  private static final Queue<String> FREE_IDS = new ConcurrentLinkedQueue<>();

  private final Member member;
  private String id;
  private KafkaProducer<String, String> producer;

  Transactions(Member member) {
    this.member = member;
  }

  List<Object> run(Op op) throws Fail {
    List<Object> done = new ArrayList<>();
    member.begin();
    try {
      if (producer == null) {
        open(op);
      }
      producer.beginTransaction();
      for (Object step : (List<?>) op.value()) {
        done.add(step(op, (List<?>) step));
      }
      member.addOffsetsTo(producer);
    } catch (Fail planned) {
      abort();
      member.rewind();
      throw planned;
    } catch (Exception error) {
      close(); // An abort may take longer than the operation has left.
      member.rewind();
      throw Client.unavailable(error);
    }
    // After an exception, the module closes this client, and with it the member.
    producer.commitTransaction();
    return done;
  }

  void close() {
    if (producer != null) {
      boolean interrupted = Thread.interrupted();
      producer.close(Duration.ZERO);
      producer = null;
      FREE_IDS.add(id);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Object step(Op op, List<?> step) throws Exception {
    if (step.get(0).equals("poll")) {
      return List.of("poll", member.poll());
    }
    if (step.get(0).equals("abort")) {
      member.addOffsetsTo(producer); // The abort must take them back too.
      throw new Fail("rolled-back", "as planned");
    }
    long offset = Client.append(producer, step.get(1), step.get(2), op);
    return List.of("send", step.get(1), List.of(offset, step.get(2)));
  }

  private void open(Op op) {
    id = FREE_IDS.poll();
    if (id == null) {
      id = Settings.TOPIC + "-" + UUID.randomUUID();
    }
    var own =
        Map.of("transactional.id", id, "transaction.timeout.ms", Settings.text("TRANSACTION_MS"));
    producer = Settings.producer(op.timeLeft(), own);
    producer.initTransactions();
  }

  private void abort() {
    try {
      producer.abortTransaction();
    } catch (IllegalStateException | KafkaException error) {
      close();
    }
  }
}
