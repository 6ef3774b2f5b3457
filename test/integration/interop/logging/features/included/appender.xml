<!-- Included by variables.xml. -->
<included>
  <property name="level" value="WARN"/>
  <appender name="INCLUDED" class="ch.qos.logback.core.FileAppender">
    <file>included.log</file>
    <encoder>
      <pattern>${team} %p%n</pattern>
    </encoder>
  </appender>
</included>
