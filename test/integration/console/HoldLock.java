import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/**
 * Takes a Curator lock, prints its session ID, and holds the lock until standard input ends.
 *
 * <p>Usage: java HoldLock HOSTS PATH
 */
public final class HoldLock {
    public static void main(String[] args) throws Exception {
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new RetryForever(100))) {
            client.start();
            new InterProcessMutex(client, args[1]).acquire();
            long session = client.getZookeeperClient().getZooKeeper().getSessionId();
            System.out.println("0x" + Long.toHexString(session));
            System.in.readAllBytes();
        }
    }
}
