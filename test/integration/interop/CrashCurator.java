import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryNTimes;

/** Holds a latch and pipelines writes through Curator. See leader-crashes.ts for the protocol. */
public final class CrashCurator {
  private static final int IN_FLIGHT = 20;
  private static final int WRITES = 200;

  private final Semaphore window = new Semaphore(IN_FLIGHT);
  private final AtomicInteger losses = new AtomicInteger();
  private final AtomicInteger latchLosses = new AtomicInteger();
  private volatile int acknowledged;
  private volatile int failed;
  private volatile int disordered;
  private volatile boolean isStopped;
  private int lastVersion;

  public static void main(String[] args) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      new CrashCurator().round(words[0], words[1], in);
    }
  }

  private void round(String hosts, String path, BufferedReader in) throws Exception {
    // Without retries, which would repeat writes.
    try (CuratorFramework zk =
        CuratorFrameworkFactory.builder()
            .connectString(hosts)
            .ensembleTracker(false)
            .retryPolicy(new RetryNTimes(0, 0))
            .build()) {
      zk.start();
      zk.blockUntilConnected();
      zk.getConnectionStateListenable()
          .addListener((client, state) -> losses.addAndGet(state.isConnected() ? 0 : 1));
      zk.create().forPath(path);
      LeaderLatch latch = new LeaderLatch(zk, path + "/latch");
      latch.addListener(
          new LeaderLatchListener() {
            @Override
            public void isLeader() {}

            @Override
            public void notLeader() {
              latchLosses.incrementAndGet();
            }
          });
      latch.start();
      latch.await();
      Thread writer = new Thread(() -> write(zk, path));
      writer.start();
      awaitWrites();
      System.out.println("ready");
      in.readLine();
      awaitWrites();
      isStopped = true;
      writer.join();
      window.acquire(IN_FLIGHT);
      int version = zk.setData().forPath(path).getVersion() - 1;
      System.out.printf(
          "%d %d %d %d %d %d%n",
          losses.get(), latchLosses.get(), acknowledged, failed, disordered, version);
      latch.close();
    }
  }

  private void awaitWrites() throws InterruptedException {
    int wanted = acknowledged + WRITES;
    while (acknowledged < wanted) Thread.sleep(5);
  }

  private void write(CuratorFramework zk, String path) {
    try {
      while (!isStopped) {
        window.acquire();
        zk.setData().inBackground((client, event) -> onResult(event)).forPath(path, new byte[100]);
      }
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  private synchronized void onResult(CuratorEvent event) {
    if (event.getResultCode() == 0) {
      if (event.getStat().getVersion() <= lastVersion) disordered++;
      lastVersion = event.getStat().getVersion();
      acknowledged++;
    } else {
      failed++;
    }
    window.release();
  }
}
