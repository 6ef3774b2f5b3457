<!-- One audit file per day, compressed and kept for a quarter. -->
<configuration>
  <appender name="AUDIT" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${zookeeper.log.dir}/audit.log</file>
    <encoder>
      <pattern>%d %p %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>${zookeeper.log.dir}/archive/audit-%d{yyyy-MM-dd}.log.gz</fileNamePattern>
      <maxHistory>92</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="SERVER" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <encoder>
      <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>${zookeeper.log.dir}/server-%d.log</fileNamePattern>
      <maxHistory>7</maxHistory>
    </rollingPolicy>
  </appender>
  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" level="INFO" additivity="false">
    <appender-ref ref="AUDIT"/>
  </logger>
  <root level="INFO">
    <appender-ref ref="SERVER"/>
  </root>
</configuration>
