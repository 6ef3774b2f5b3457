import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.AsyncCallback.DataCallback;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/**
 * Benchmarks the Java client. The output and the arguments, except the first, are those of node.ts.
 *
 * <p>Usage: java JavaLoad HOSTS OPERATION OUTSTANDING SECONDS
 */
public final class JavaLoad {
    private static final String PATH = "/bench";
    private static final long WARM_UP_NS = 6_000_000_000L;

    /** Of the thread that takes the replies, which is one. */
    private static double[] latencies = new double[1 << 20];
    private static int count;

    public static void main(String[] args) throws Exception {
        int outstanding = Integer.parseInt(args[2]);
        double seconds = Double.parseDouble(args[3]);
        byte[] data = new byte[1024];
        Arrays.fill(data, (byte) 'x');
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper zk = new ZooKeeper(args[0], 30_000, event -> {
            if (event.getState() == KeeperState.SyncConnected) connected.countDown();
        });
        connected.await();

        Semaphore room = new Semaphore(outstanding);
        long fromNs = System.nanoTime() + WARM_UP_NS;
        long untilNs = fromNs + (long) (seconds * 1e9);
        long processorNs = -1;
        for (;;) {
            room.acquire();
            long startNs = System.nanoTime();
            if (processorNs < 0 && startNs >= fromNs) processorNs = processorNs();
            if (startNs >= untilNs) break;
            Runnable done = () -> {
                if (startNs >= fromNs) keep((System.nanoTime() - startNs) / 1e6);
                room.release();
            };
            if (args[1].equals("get")) {
                zk.getData(PATH, false, (DataCallback) (code, path, context, bytes, stat) -> done.run(), null);
            } else {
                zk.setData(PATH, data, -1, (StatCallback) (code, path, context, stat) -> done.run(), null);
            }
        }
        room.acquire(outstanding - 1);
        double usedUs = (processorNs() - processorNs) / 1e3;
        Arrays.sort(latencies, 0, count);
        System.out.println(count / seconds + " " + latencies[count / 2] + " "
                + latencies[(int) (count * 0.99)] + " " + usedUs / count);
        System.exit(0);
    }

    private static void keep(double ms) {
        if (count == latencies.length) latencies = Arrays.copyOf(latencies, 2 * count);
        latencies[count++] = ms;
    }

    private static long processorNs() {
        return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getProcessCpuTime();
    }
}
