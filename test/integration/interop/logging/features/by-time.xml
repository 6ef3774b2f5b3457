<!-- Every period, with and without an active file, compressed, and with limits on what is kept. -->
<configuration>
  <appender name="DAY" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>day.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>day.%d.log</fileNamePattern>
      <maxHistory>3</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="ALL" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>all.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>all.%d.log.gz</fileNamePattern>
    </rollingPolicy>
  </appender>
  <appender name="ZIP" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>zip/%d{yyyyMMdd}.log.zip</fileNamePattern>
      <maxHistory>40</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="HOUR" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>hour/%d{yyyy-MM-dd_HH, UTC}.log</fileNamePattern>
      <maxHistory>30</maxHistory>
      <cleanHistoryOnStart>true</cleanHistoryOnStart>
    </rollingPolicy>
  </appender>
  <appender name="MINUTE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>minute.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>minute/%d{yyyy-MM-dd_HH-mm, UTC}.log</fileNamePattern>
      <maxHistory>100</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="WEEK" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>week.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>week.%d{YYYY-ww}.log</fileNamePattern>
      <maxHistory>2</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="MONTH" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>month.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>%d{yyyy/MM}/month.log</fileNamePattern>
      <maxHistory>1</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="AUX" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>aux.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>aux/%d{yyyy-MM, aux}/%d{yyyy-MM-dd, Asia/Tokyo}.log</fileNamePattern>
      <maxHistory>10</maxHistory>
    </rollingPolicy>
  </appender>
  <appender name="CAP" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>cap.log</file>
    <encoder>
      <pattern>%d %m%n</pattern>
    </encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.TimeBasedRollingPolicy">
      <fileNamePattern>cap.%d.log</fileNamePattern>
      <maxHistory>20</maxHistory>
      <totalSizeCap>6KB</totalSizeCap>
    </rollingPolicy>
  </appender>
  <root level="INFO">
    <appender-ref ref="DAY"/>
    <appender-ref ref="ALL"/>
    <appender-ref ref="ZIP"/>
    <appender-ref ref="HOUR"/>
    <appender-ref ref="MINUTE"/>
    <appender-ref ref="WEEK"/>
    <appender-ref ref="MONTH"/>
    <appender-ref ref="AUX"/>
    <appender-ref ref="CAP"/>
  </root>
</configuration>
