import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * Uses a recipe through Curator, with the line protocol of recipes_kazoo.py. Run by
 * recipes.test.ts.
 *
 * <p>Usage: java RecipesCurator HOSTS RECIPE PATH
 */
public final class RecipesCurator {
    private static final BufferedReader STDIN =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    private static final int WRITES = 4;

    /** Its place in the queue is known to itself alone. */
    private static final class Mutex extends InterProcessMutex {
        Mutex(CuratorFramework client, String path) {
            super(client, path);
        }

        String place() {
            return getLockPath();
        }
    }

    public static void main(String[] args) throws Exception {
        CuratorFramework client =
                CuratorFrameworkFactory.newClient(args[0], 4000, 4000, new ExponentialBackoffRetry(50, 8, 500));
        client.start();
        while (true) {
            try {
                use(client, args[1], args[2]);
            } catch (Exception error) {
                tell("trouble " + error.getClass().getSimpleName());
                Thread.sleep(100);
            }
        }
    }

    private static void use(CuratorFramework client, String recipe, String path) throws Exception {
        if (recipe.equals("queue")) {
            byte[] data = new SimpleDistributedQueue(client, path).poll(100, TimeUnit.MILLISECONDS);
            tell(data == null ? "idle" : "took " + new String(data, StandardCharsets.UTF_8));
        } else if (recipe.equals("semaphore")) {
            InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(client, path, 2);
            Lease lease = semaphore.acquire(10, TimeUnit.SECONDS);
            if (lease == null) return;
            hold(0);
            semaphore.returnLease(lease);
        } else if (recipe.equals("election")) {
            lead(client, path);
        } else {
            Mutex mutex = new Mutex(client, path);
            if (!mutex.acquire(10, TimeUnit.SECONDS)) return;
            hold(client.checkExists().forPath(mutex.place()).getCzxid());
            mutex.release();
        }
    }

    /** Whoever leads has the lowest place. */
    private static void lead(CuratorFramework client, String path) throws Exception {
        Object done = new Object();
        boolean[] isDone = {false};
        LeaderSelector selector = new LeaderSelector(client, path, new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework own) throws Exception {
                try {
                    String first = own.getChildren().forPath(path).stream()
                            .min((a, b) -> number(a).compareTo(number(b))).orElseThrow();
                    hold(own.checkExists().forPath(path + "/" + first).getCzxid());
                } finally {
                    synchronized (done) {
                        isDone[0] = true;
                        done.notifyAll();
                    }
                }
            }
        });
        selector.start();
        synchronized (done) {
            if (!isDone[0]) done.wait(10_000);
        }
        selector.close();
    }

    private static String number(String name) {
        return name.substring(name.length() - 10);
    }

    private static void hold(long token) throws Exception {
        if (tell("enter " + token).equals("stale")) return;
        for (int count = 0; count < WRITES; count++) {
            Thread.sleep(5);
            if (tell("write " + token).equals("stale")) break;
        }
        tell("leave " + token);
    }

    private static synchronized String tell(String line) throws Exception {
        System.out.println(line);
        String answer = STDIN.readLine();
        if (answer == null) System.exit(0);
        return answer;
    }
}
