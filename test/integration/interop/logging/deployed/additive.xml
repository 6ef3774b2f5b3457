<!-- Audit lines in their own file and in the server log; refused changes in a third file. -->
<configuration>
  <appender name="AUDIT" class="ch.qos.logback.core.FileAppender">
    <file>${zookeeper.log.dir}/audit.log</file>
    <encoder>
      <pattern>%d{ISO8601} %p %c{2}: %m%n</pattern>
    </encoder>
  </appender>
  <appender name="REFUSED" class="ch.qos.logback.core.FileAppender">
    <file>${zookeeper.log.dir}/audit-refused.log</file>
    <encoder>
      <pattern>%d{ISO8601} %p %c{2}: %m%n</pattern>
    </encoder>
    <filter class="ch.qos.logback.classic.filter.LevelFilter">
      <level>ERROR</level>
      <onMatch>ACCEPT</onMatch>
      <onMismatch>DENY</onMismatch>
    </filter>
  </appender>
  <appender name="SERVER" class="ch.qos.logback.core.FileAppender">
    <file>${zookeeper.log.dir}/server.log</file>
    <encoder>
      <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger">
    <appender-ref ref="AUDIT"/>
  </logger>
  <logger name="org.apache.zookeeper.audit" level="INFO">
    <appender-ref ref="REFUSED"/>
  </logger>
  <root level="WARN">
    <appender-ref ref="SERVER"/>
  </root>
</configuration>
