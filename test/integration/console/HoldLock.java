import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.RetryForever;

/**
 * Takes a Curator lock, prints its session ID, and holds the lock until standard input ends.
 *
 * <p>It also takes both leases of the semaphore /pool, and waits for a third.
 *
 * <p>Usage: java HoldLock HOSTS PATH
 */
public final class HoldLock {
    public static void main(String[] args) throws Exception {
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new RetryForever(100))) {
            client.start();
            new InterProcessMutex(client, args[1]).acquire();
            for (String name : new String[] {"first", "second"}) lease(client, name);
            Thread waiter = new Thread(() -> lease(client, "third"));
            waiter.setDaemon(true);
            waiter.start();
            long session = client.getZookeeperClient().getZooKeeper().getSessionId();
            System.out.println("0x" + Long.toHexString(session));
            System.in.readAllBytes();
        }
    }

    private static void lease(CuratorFramework client, String name) {
        InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(client, "/pool", 2);
        semaphore.setNodeData((name + " lease").getBytes());
        try {
            semaphore.acquire();
        } catch (Exception error) {
            throw new IllegalStateException(error);
        }
    }
}
