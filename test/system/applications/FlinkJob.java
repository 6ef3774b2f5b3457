import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/** An endless job that takes a checkpoint every half second. Flink records each in ZooKeeper. */
public final class FlinkJob {
  public static void main(String[] args) throws Exception {
    StreamExecutionEnvironment flink = StreamExecutionEnvironment.getExecutionEnvironment();
    flink.setParallelism(1).enableCheckpointing(500);
    flink.fromSequence(0, Long.MAX_VALUE).map(FlinkJob::slowly).sinkTo(new DiscardingSink<>());
    flink.execute();
  }

  private static long slowly(long value) throws InterruptedException {
    Thread.sleep(10);
    return value;
  }
}
