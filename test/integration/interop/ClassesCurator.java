import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;

/**
 * Curator's classes, driven by recipe-classes.test.ts. It reads lines "VERB CLASS PATH [TEXT]" and
 * answers each with one line when the call has returned.
 *
 * <p>Usage: java ClassesCurator HOSTS
 */
public final class ClassesCurator {
    private static final Map<String, AutoCloseable> ENTERED = new HashMap<>();
    private static CuratorFramework client;

    public static void main(String[] args) throws Exception {
        client = CuratorFrameworkFactory.newClient(args[0], new RetryNTimes(10, 100));
        client.start();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            System.out.println(run(words[0], words[1], words[2], words.length > 3 ? words[3] : ""));
        }
        System.exit(0);
    }

    private static Object run(String verb, String type, String path, String text) throws Exception {
        switch (verb) {
            case "enter" -> ENTERED.put(path, enter(type, path));
            case "leave" -> ENTERED.remove(path).close();
            case "pass" -> new DistributedBarrier(client, path).waitOnBarrier();
            case "put" -> new SimpleDistributedQueue(client, path).offer(text.getBytes(UTF_8));
            case "take" -> {
                return new String(new SimpleDistributedQueue(client, path).take(), UTF_8);
            }
            case "add" -> {
                return add(type, path, Integer.parseInt(text));
            }
            case "list" -> {
                return String.join(",", list(path));
            }
            default -> throw new IllegalArgumentException(verb);
        }
        return "ok";
    }

    private static AutoCloseable enter(String type, String path) throws Exception {
        switch (type) {
            case "InterProcessMutex":
                return acquire(new InterProcessMutex(client, path));
            case "InterProcessReadWriteLock.readLock":
                return acquire(new InterProcessReadWriteLock(client, path).readLock());
            case "InterProcessReadWriteLock.writeLock":
                return acquire(new InterProcessReadWriteLock(client, path).writeLock());
            case "InterProcessSemaphoreV2":
                return new InterProcessSemaphoreV2(client, path, 1).acquire();
            case "LeaderSelector":
                return select(path);
            case "LeaderLatch":
                LeaderLatch latch = new LeaderLatch(client, path, "other");
                latch.start();
                latch.await();
                return latch;
            case "DistributedBarrier":
                DistributedBarrier barrier = new DistributedBarrier(client, path);
                barrier.setBarrier();
                return barrier::removeBarrier;
            case "DistributedDoubleBarrier":
                DistributedDoubleBarrier both = new DistributedDoubleBarrier(client, path, 2);
                both.enter();
                return both::leave;
            case "GroupMember":
                GroupMember member = new GroupMember(client, path, "other");
                member.start();
                return member;
            case "ServiceDiscovery":
                ServiceDiscovery<Object> discovery = ServiceDiscoveryBuilder.builder(Object.class)
                        .client(client).basePath(path).build();
                discovery.start();
                discovery.registerService(
                        ServiceInstance.builder().name("mail").address("other").port(25).build());
                return discovery;
            default:
                throw new IllegalArgumentException(type);
        }
    }

    private static AutoCloseable acquire(InterProcessLock lock) throws Exception {
        lock.acquire();
        return lock::release;
    }

    private static AutoCloseable select(String path) throws Exception {
        CountDownLatch elected = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        LeaderSelector selector = new LeaderSelector(client, path, new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework own) throws Exception {
                elected.countDown();
                done.await();
            }
        });
        selector.setId("other");
        selector.start();
        elected.await();
        return done::countDown;
    }

    private static long add(String type, String path, int by) throws Exception {
        if (type.equals("DistributedAtomicLong")) {
            return new DistributedAtomicLong(client, path, new RetryNTimes(10, 100)).add((long) by).postValue();
        }
        try (SharedCount count = new SharedCount(client, path, 0)) {
            count.start();
            count.setCount(count.getCount() + by);
            return count.getCount();
        }
    }

    private static TreeSet<String> list(String path) throws Exception {
        if (ENTERED.get(path) instanceof GroupMember member) {
            return new TreeSet<>(member.getCurrentMembers().keySet());
        }
        TreeSet<String> addresses = new TreeSet<>();
        for (ServiceInstance<?> instance : ((ServiceDiscovery<?>) ENTERED.get(path)).queryForInstances("mail")) {
            addresses.add(instance.getAddress());
        }
        return addresses;
    }
}
