<!-- Where variables come from, and which definition wins. -->
<configuration>
  <import class="ch.qos.logback.core.FileAppender"/>
  <contextName>ensemble</contextName>
  <property name="hidden" value="local"/>
  <property name="scoped" value="context" scope="context"/>
  <property name="scoped" value="local"/>
  <property name="early" value="${late:-unset}"/>
  <property name="given" value="${given:-fallback}"/>
  <variable name="key" value="hidden"/>
  <property file="${features}/included/team.properties"/>
  <include file="${features}/included/appender.xml"/>
  <include file="missing.xml" optional="true"/>
  <appender name="V" class="FileAppender">
    <File>${team}/${nowhere}.log</File>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="ch.qos.logback.classic.PatternLayout">
        <Pattern>${hidden} ${scoped} ${early} ${late} ${given} ${${key}} ${no:-${neither:-deep}} ${ZOO_LOG_DIR} ${BOTH} ${place} ${CONTEXT_NAME} ${file.separator} %m%n</Pattern>
      </layout>
    </encoder>
  </appender>
  <property name="late" value="set"/>
  <root level="${level}">
    <appender-ref ref="V"/>
    <appender-ref ref="INCLUDED"/>
  </root>
</configuration>
