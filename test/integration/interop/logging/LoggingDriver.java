// Runs the real logback and reload4j on the commands of standard input, one per line with tabs
// between the fields (see ../logging-libraries.test.ts). The rolling classes get a clock that the
// commands set.

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.TimeBasedRollingPolicy;
import java.io.*;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.attribute.FileTime;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.log4j.Hierarchy;
import org.apache.log4j.PropertyConfigurator;
import org.apache.log4j.spi.LocationInfo;
import org.apache.log4j.spi.RootLogger;

public class LoggingDriver {
  /** The name has the length of "java/lang/System", so that it can replace it in a class file. */
  public static class Ck {
    static volatile long nowMs;

    public static long currentTimeMillis() {
      return nowMs;
    }
  }

  static final Map<String, String> MDC = Map.of("myid", "3");
  static final PrintStream ERR = System.err;
  static LoggerContext logback;
  static Hierarchy log4j;

  public static void main(String[] args) throws Exception {
    useClock(TimeBasedRollingPolicy.class, "TimeBasedFileNamingAndTriggeringPolicyBase");
    useClock(TimeBasedRollingPolicy.class, "SizeBasedTriggeringPolicy");
    useClock(org.apache.log4j.Level.class, "DailyRollingFileAppender");
    org.apache.log4j.helpers.LogLog.setQuietMode(true);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line; (line = input.readLine()) != null; ) run(line.split("\t", 6));
    } finally {
      System.setErr(ERR);
    }
  }

  static void useClock(Class<?> neighbor, String name) throws Exception {
    byte[] bytes = neighbor.getResourceAsStream(name + ".class").readAllBytes();
    String code = new String(bytes, StandardCharsets.ISO_8859_1);
    bytes = code.replace("java/lang/System", "LoggingDriver$Ck").getBytes("ISO-8859-1");
    MethodHandles.privateLookupIn(neighbor, MethodHandles.lookup()).defineClass(bytes);
  }

  static void run(String[] words) throws Exception {
    switch (words[0]) {
      case "property" -> System.setProperty(words[1], words[2]);
      case "seed" -> {
        Path file = Path.of(words[1]).toAbsolutePath();
        Files.createDirectories(file.getParent());
        Files.writeString(file, words[3] + "\n");
        Files.setLastModifiedTime(file, FileTime.fromMillis(Long.parseLong(words[2])));
      }
      case "start" -> start(words[1], Long.parseLong(words[2]));
      case "event" -> event(Long.parseLong(words[1]), words[2], words[3], words[4], words[5]);
      case "stop" -> stop();
      case "collect" -> {
        for (File file : new File(".").listFiles()) {
          Files.move(file.toPath(), Path.of(words[1], file.getName()));
        }
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  static void start(String file, long nowMs) throws Exception {
    Ck.nowMs = nowMs;
    System.setOut(new PrintStream(new FileOutputStream("stdout", true), true, "UTF-8"));
    System.setErr(new PrintStream(new FileOutputStream("stderr", true), true, "UTF-8"));
    if (file.endsWith(".xml")) {
      logback = new LoggerContext();
      logback.setName("default");
      var configurator = new JoranConfigurator();
      configurator.setContext(logback);
      configurator.doConfigure(file);
      logback.start();
      awaitArchives();
    } else {
      log4j = new Hierarchy(new RootLogger(org.apache.log4j.Level.DEBUG));
      new PropertyConfigurator().doConfigure(file, log4j);
    }
  }

  static void event(long nowMs, String level, String name, String thread, String message)
      throws Exception {
    Ck.nowMs = nowMs;
    String source = name.substring(name.lastIndexOf('.') + 1) + ".java";
    if (logback != null) {
      var logger = logback.getLogger(name);
      var weight = ch.qos.logback.classic.Level.toLevel(level);
      if (!logger.isEnabledFor(weight)) return;
      var event = new ch.qos.logback.classic.spi.LoggingEvent("", logger, weight, message, null, null);
      event.setTimeStamp(nowMs);
      event.setThreadName(thread);
      event.setMDCPropertyMap(MDC);
      event.setCallerData(new StackTraceElement[] {new StackTraceElement(name, "?", source, 0)});
      logger.callAppenders(event);
      awaitArchives();
    } else {
      var logger = log4j.getLogger(name);
      var weight = org.apache.log4j.Level.toLevel(level);
      if (!logger.isEnabledFor(weight)) return;
      var location = new LocationInfo(source, name, "?", "0");
      logger.callAppenders(
          new org.apache.log4j.spi.LoggingEvent(
              "", logger, nowMs, weight, message, thread, null, null, location, MDC));
    }
  }

  /** Logback compresses and deletes in other threads. */
  static void awaitArchives() throws Exception {
    for (var logger : logback.getLoggerList()) {
      for (var appenders = logger.iteratorForAppenders(); appenders.hasNext(); ) {
        if (!(appenders.next() instanceof RollingFileAppender<?> appender)) continue;
        if (!(appender.getRollingPolicy() instanceof TimeBasedRollingPolicy<?> policy)) continue;
        for (String name : List.of("compressionFuture", "cleanUpFuture")) {
          var field = TimeBasedRollingPolicy.class.getDeclaredField(name);
          field.setAccessible(true);
          if (field.get(policy) instanceof Future<?> job) job.get();
        }
      }
    }
  }

  /** Files get the time of the last event, as they would with a real clock. */
  static void stop() throws Exception {
    if (logback != null) logback.stop();
    else log4j.shutdown();
    logback = null;
    System.out.close();
    System.err.close();
    try (var files = Files.walk(Path.of("."))) {
      for (Path file : files.toList()) Files.setLastModifiedTime(file, FileTime.fromMillis(Ck.nowMs));
    }
  }
}
