import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;

/** Holds a latch, and changes a subtree under a CuratorCache. See proxy-clients.test.ts. */
public final class MovedCurator {
  public static void main(String[] args) throws Exception {
    String path = args[1];
    AtomicInteger changes = new AtomicInteger();
    // Retries would hide failures. The ensemble tracker stays on.
    CuratorFramework zk = CuratorFrameworkFactory.newClient(args[0], new RetryNTimes(0, 0));
    zk.start();
    zk.create().forPath(path);
    LeaderLatch latch = new LeaderLatch(zk, path + "-latch");
    latch.start();
    latch.await();
    zk.getConnectionStateListenable().addListener((client, state) -> changes.incrementAndGet());
    CuratorCache cache = CuratorCache.build(zk, path);
    cache.start();
    System.out.println("ready");
    int failures = 0;
    int writes = 0;
    for (; System.in.available() == 0; Thread.sleep(10)) {
      try {
        zk.setData().withVersion(writes).forPath(path);
        // Only an event brings each of these into the cache.
        zk.create().forPath(path + "/" + ++writes);
        if (writes % 3 == 0) zk.delete().forPath(path + "/" + (writes - 1));
      } catch (KeeperException error) {
        failures++;
      }
      if (!latch.hasLeadership()) changes.incrementAndGet();
    }
    if (!zk.getZookeeperClient().getCurrentConnectionString().equals(args[0])) failures++;
    Map<String, Integer> tree = new HashMap<>();
    tree.put(path, zk.checkExists().forPath(path).getVersion());
    for (String name : zk.getChildren().forPath(path)) tree.put(path + "/" + name, 0);
    Map<String, Integer> cached = new HashMap<>();
    for (int tries = 0; tries < 100 && !cached.equals(tree); tries++) {
      Thread.sleep(50);
      cached.clear();
      cache.stream().forEach(node -> cached.put(node.getPath(), node.getStat().getVersion()));
    }
    System.out.printf("%d %d %d %d%n", changes.get(), failures, writes, cached.equals(tree) ? 0 : 1);
  }
}
