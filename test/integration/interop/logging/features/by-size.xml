<!-- Fixed windows, and size together with time. -->
<configuration>
  <appender name="DEFAULT" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>default.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>default.log.%i</fileNamePattern>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>1kb</maxFileSize>
    </triggeringPolicy>
  </appender>
  <appender name="ZIP" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>zip.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>old/zip.%i.log.zip</fileNamePattern>
      <minIndex>0</minIndex>
      <maxIndex>3</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>3000</maxFileSize>
    </triggeringPolicy>
  </appender>
  <appender name="ONE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>one.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>one.%i.gz</fileNamePattern>
      <minIndex>4</minIndex>
      <maxIndex>4</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>2 KB</maxFileSize>
    </triggeringPolicy>
  </appender>
  <appender name="SELDOM" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>seldom.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>seldom.%3i</fileNamePattern>
      <maxIndex>15</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>100</maxFileSize>
      <checkIncrement>3 hours</checkIncrement>
    </triggeringPolicy>
  </appender>
  <appender name="BOTH" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>both.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>./both.%d.%i.log</fileNamePattern>
      <maxFileSize>300</maxFileSize>
      <maxHistory>30</maxHistory>
      <totalSizeCap>8KB</totalSizeCap>
    </rollingPolicy>
  </appender>
  <appender name="BARE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>bare/%d-%i.log</fileNamePattern>
      <maxFileSize>500</maxFileSize>
      <maxHistory>5</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="PACKED" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>packed/%d/%i.log.gz</fileNamePattern>
      <maxFileSize>500</maxFileSize>
    </rollingPolicy>
  </appender>
  <root level="INFO">
    <appender-ref ref="DEFAULT"/>
    <appender-ref ref="ZIP"/>
    <appender-ref ref="ONE"/>
    <appender-ref ref="SELDOM"/>
    <appender-ref ref="BOTH"/>
    <appender-ref ref="BARE"/>
    <appender-ref ref="PACKED"/>
  </root>
</configuration>
