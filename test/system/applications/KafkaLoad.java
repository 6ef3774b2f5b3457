import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Answers each line of its input with one line. "write TOPIC VALUE..." creates the topic, which
 * Kafka stores in ZooKeeper, and prints "ok" once both brokers have acknowledged the values. "read"
 * prints the values of all topics. Any failure ends the program.
 */
public final class KafkaLoad {
  public static void main(String[] args) throws Exception {
    Map<String, Object> brokers = Map.of("bootstrap.servers", args[0]);
    Admin admin = Admin.create(brokers);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", args[0], "acks", "all"),
            new StringSerializer(),
            new StringSerializer());
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ");
        if (words[0].equals("read")) {
          System.out.println(String.join(" ", read(brokers, admin.listTopics().names().get())));
          continue;
        }
        admin.createTopics(List.of(new NewTopic(words[1], 1, (short) 2))).all().get();
        for (int index = 2; index < words.length; index++) {
          producer.send(new ProducerRecord<>(words[1], words[index])).get();
        }
        System.out.println("ok");
      }
    } catch (Exception error) {
      error.printStackTrace();
    }
    System.exit(1);
  }

  private static Set<String> read(Map<String, Object> brokers, Set<String> topics) {
    Set<String> values = new TreeSet<>();
    List<TopicPartition> partitions = new ArrayList<>();
    for (String topic : topics) partitions.add(new TopicPartition(topic, 0));
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(brokers, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
      }
    }
    return values;
  }
}
