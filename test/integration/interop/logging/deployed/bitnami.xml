<!-- In the style of the Bitnami image: the console and a rolling file, placed by the environment. -->
<configuration>
  <property name="directory" value="${ZOO_LOG_DIR:-logs}"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
    </encoder>
  </appender>
  <appender name="ROLLINGFILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${directory}/zookeeper.log</file>
    <encoder>
      <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${directory}/zookeeper.log.%i</fileNamePattern>
      <maxIndex>20</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>256MB</maxFileSize>
    </triggeringPolicy>
  </appender>
  <logger name="org.apache.zookeeper.audit" level="INFO"/>
  <root level="${ZOO_LOG_LEVEL:-WARN}">
    <appender-ref ref="CONSOLE"/>
    <appender-ref ref="ROLLINGFILE"/>
  </root>
</configuration>
