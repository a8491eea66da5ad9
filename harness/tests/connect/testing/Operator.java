// Operator [PASSWORD]: prints Kafka's topics and groups. With a password, it first creates the
// account "me" and a neighbour's topic.
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.resource.*;

public final class Operator {
  public static void main(String[] arguments) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:9301"))) {
      for (String password : arguments) {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        var me = new UserScramCredentialUpsertion("me", scram, password);
        admin.alterUserScramCredentials(List.of(me)).all().get();
        allow(admin, ResourceType.TOPIC, "create", "delete", "read", "write");
        allow(admin, ResourceType.GROUP, "read", "delete");
        allow(admin, ResourceType.TRANSACTIONAL_ID, "write");
        admin.createTopics(List.of(new NewTopic("scratch.cleave_77", 1, (short) 1))).all().get();
      }
      System.out.println(new TreeSet<>(admin.listTopics().names().get()));
      System.out.println(admin.listConsumerGroups().all().get());
    }
  }

  private static void allow(Admin admin, ResourceType type, String... rights) throws Exception {
    var names = new ResourcePattern(type, "scratch.", PatternType.PREFIXED);
    for (String right : rights) {
      var operation = AclOperation.fromString(right);
      var entry = new AccessControlEntry("User:me", "*", operation, AclPermissionType.ALLOW);
      admin.createAcls(List.of(new AclBinding(names, entry))).all().get();
    }
  }
}
