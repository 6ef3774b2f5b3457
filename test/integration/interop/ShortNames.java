// Reads lines with rules and a principal, separated by a tab, and prints the result of Apache's
// mapping for each: "=" and the user, "whole" if no rule gives a name, or "error".

import java.io.*;
import org.apache.zookeeper.server.auth.KerberosName;

public class ShortNames {
  public static void main(String[] args) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    new KerberosName("initializes the class");
    for (String line; (line = lines.readLine()) != null; ) {
      String[] fields = line.split("\t");
      System.setProperty("zookeeper.security.auth_to_local", fields[0]);
      try {
        KerberosName.setConfiguration();
        System.out.println("=" + new KerberosName(fields[1]).getShortName());
      } catch (KerberosName.NoMatchingRule none) {
        System.out.println("whole");
      } catch (IOException | RuntimeException error) {
        System.out.println("error");
      }
    }
  }
}
