import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.ZooKeeper;

/**
 * Holds one latch on each server in the arguments, with Curator's default timeouts. Each holder
 * keeps writes to shared znodes in flight, and never repeats one. It prints these lines:
 *
 * <pre>
 * write CLIENT NUMBER PATH CALL_US RETURN_US CODE VERSION ZXID
 * state CLIENT STATE    for each change of a connection's state
 * held CLIENT BOOLEAN   after the end of the input and the last write
 * </pre>
 */
public final class BusyLatches {
  private static final int REGISTER_COUNT = 16;
  private static final int WINDOW = 8;
  private static final long PAUSE_NS = 10_000_000;
  private static final long START_NS = System.nanoTime();
  private static volatile boolean isOver = false;

  public static void main(String[] servers) throws Exception {
    List<Thread> threads = new ArrayList<>();
    for (String server : servers) {
      int client = threads.size() + 1;
      CuratorFramework curator =
          CuratorFrameworkFactory.builder()
              .connectString(server)
              .ensembleTracker(false)
              .retryPolicy(new ExponentialBackoffRetry(1000, 3))
              .build();
      curator.start();
      LeaderLatch latch = new LeaderLatch(curator, "/latch-" + client);
      latch.start();
      latch.await();
      for (int index = 0; client == 1 && index < REGISTER_COUNT; index++) {
        curator.create().forPath("/register-" + index, new byte[0]);
      }
      curator
          .getConnectionStateListenable()
          .addListener((unused, state) -> System.out.println("state " + client + " " + state));
      ZooKeeper zk = curator.getZookeeperClient().getZooKeeper();
      threads.add(new Thread(() -> write(zk, latch, client)));
    }
    for (Thread thread : threads) thread.start();
    new BufferedReader(new InputStreamReader(System.in)).readLine();
    isOver = true;
    for (Thread thread : threads) thread.join();
    System.exit(0);
  }

  private static void write(ZooKeeper zk, LeaderLatch latch, int client) {
    Semaphore window = new Semaphore(WINDOW);
    for (int number = 0; !isOver; number++) {
      window.acquireUninterruptibly();
      String path = "/register-" + (number * (2 * client + 1)) % REGISTER_COUNT;
      String call = "write " + client + " " + number + " " + path + " " + nowUs();
      zk.setData(
          path,
          (client + ":" + number).getBytes(),
          -1,
          (code, same, context, stat) -> {
            String result = stat == null ? "-1 -1" : stat.getVersion() + " " + stat.getMzxid();
            System.out.println(call + " " + nowUs() + " " + code + " " + result);
            window.release();
          },
          null);
      // The writes go in bursts, so that several are in flight when a fault begins.
      if (number % WINDOW == 0) LockSupport.parkNanos(PAUSE_NS);
    }
    window.acquireUninterruptibly(WINDOW);
    System.out.println("held " + client + " " + latch.hasLeadership());
  }

  private static long nowUs() {
    return (System.nanoTime() - START_NS) / 1000;
  }
}
