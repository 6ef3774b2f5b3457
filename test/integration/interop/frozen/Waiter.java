import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.ZooKeeper;

/** The client of frozen-server.test.ts in Java. Arguments: HOST:PORT TIMEOUT_MS idle|busy */
public final class Waiter {
  public static void main(String[] args) throws Exception {
    ZooKeeper zk = new ZooKeeper(args[0], Integer.parseInt(args[1]), event -> {});
    StatCallback ignore = (code, path, context, stat) -> {};
    zk.exists("/", false);
    System.out.println("ready");
    for (; ; Thread.sleep(1000)) if (args[2].equals("busy")) zk.exists("/", false, ignore, null);
  }
}
