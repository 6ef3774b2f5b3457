<!-- Levels, additivity, chains of filters, and appenders that are reached twice. -->
<configuration>
  <appender name="all" class="ch.qos.logback.core.FileAppender">
    <file>all.log</file>
    <encoder>
      <pattern>%p %c %m%n</pattern>
    </encoder>
  </appender>
  <appender name="server" class="ch.qos.logback.core.FileAppender">
    <file>server.log</file>
    <encoder>
      <pattern>%p %c %m%n</pattern>
    </encoder>
  </appender>
  <appender name="quorum" class="ch.qos.logback.core.FileAppender">
    <file>quorum.log</file>
    <encoder>
      <pattern>%p %c %m%n</pattern>
    </encoder>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>WARN</level>
    </filter>
  </appender>
  <appender name="chain" class="ch.qos.logback.core.FileAppender">
    <file>chain.log</file>
    <encoder>
      <pattern>%p %c %m%n</pattern>
    </encoder>
    <filter class="ch.qos.logback.classic.filter.LevelFilter">
      <level>DEBUG</level>
      <onMatch>ACCEPT</onMatch>
      <onMismatch>NEUTRAL</onMismatch>
    </filter>
    <filter class="ch.qos.logback.classic.filter.LevelFilter">
      <level>ERROR</level>
      <onMatch>DENY</onMatch>
      <onMismatch>NEUTRAL</onMismatch>
    </filter>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>warn</level>
    </filter>
  </appender>
  <appender name="fresh" class="ch.qos.logback.core.FileAppender">
    <file>fresh.log</file>
    <encoder>
      <pattern>%p %c %m%n</pattern>
    </encoder>
    <append>false</append>
  </appender>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%p %m%n</pattern>
    </encoder>
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>ERROR</level>
    </filter>
  </appender>
  <logger name="org.apache.zookeeper.server" level="info">
    <appender-ref ref="server"/>
    <appender-ref ref="server"/>
    <appender-ref ref="chain"/>
  </logger>
  <logger name="org.apache.zookeeper.server.quorum">
    <appender-ref ref="quorum"/>
    <appender-ref ref="all"/>
  </logger>
  <logger name="org.apache.zookeeper.server.quorum.Leader" level="TRACE"/>
  <logger name="org.apache.zookeeper.server.quorum.Lead" level="OFF"/>
  <logger name="org.apache.zookeeper.server.persistence" additivity="false"/>
  <logger name="org.apache.zookeeper.common" level="OFF"/>
  <logger name="org.apache.zookeeper.server.admin" level="ERROR"/>
  <logger name="org.apache.zookeeper.server.admin" level="INHERITED">
    <appender-ref ref="fresh"/>
  </logger>
  <root>
    <appender-ref ref="all"/>
    <appender-ref ref="err"/>
  </root>
</configuration>
