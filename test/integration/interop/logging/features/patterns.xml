<!-- Conversion words, widths, dates and zones. -->
<configuration>
  <property name="team" value="storage" scope="context"/>
  <appender name="P0" class="ch.qos.logback.core.FileAppender">
    <file>0.log</file>
    <encoder>
      <pattern>%d|%date{ISO8601}|%d{HH:mm:ss.SSS, America/St_Johns}|%d{"HH:mm:ss,SSS", GMT+8}|%d{yy-M-d h:m:s a, UTC}%n</pattern>
    </encoder>
  </appender>
  <appender name="P1" class="ch.qos.logback.core.FileAppender">
    <file>1.log</file>
    <encoder>
      <pattern>%d{EEE EEEE MMM MMMM D DDD w ww W YYYY uuuu k K S SS SSSSSS}|%d{dd 'at' HH'h' ''Z X XX XXX x xxx ZZZZZ z}|%d{[HH:]mm X XXX z, UTC}|%d{X Z, Asia/Kolkata}%n</pattern>
    </encoder>
  </appender>
  <appender name="P2" class="ch.qos.logback.core.FileAppender">
    <file>2.log</file>
    <encoder>
      <pattern>%p|%le|%-7level|%7p|%.-1p|%.2p|%-8.3p|%10.-20t|%-30.30thread|%.-12m|%.12msg|%message%n</pattern>
    </encoder>
  </appender>
  <appender name="P3" class="ch.qos.logback.core.FileAppender">
    <file>3.log</file>
    <encoder>
      <pattern>%c|%lo{0}|%c{1}|%c{20}|%logger{36}|%c{40}|%c{45}|%-50class{30}|%C{1}|%F:%L|%M%n</pattern>
    </encoder>
  </appender>
  <appender name="P4" class="ch.qos.logback.core.FileAppender">
    <file>4.log</file>
    <encoder>
      <pattern>%X{myid}|%X{other}|%X{other:-none}|%mdc|%cn|%property{team}|%marker|%ex|%nopex%n</pattern>
    </encoder>
  </appender>
  <appender name="P5" class="ch.qos.logback.core.FileAppender">
    <file>5.log</file>
    <encoder>
      <pattern>\(%p\) 100\% \t%p\_x %-20(%p %X{myid}) | %highlight(%-5p) %boldGreen(%m) %gray(%t) %cyan(%c{0}) |%n</pattern>
    </encoder>
  </appender>
  <appender name="P6" class="ch.qos.logback.core.FileAppender">
    <file>6.log</file>
    <encoder>
      <pattern>%replace(%m){'user=\w+', 'user=***'} %replace(%p %c){'(\w+)\.(\w{3})', '$2-$1'} <![CDATA[<ü>]]> &amp;%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="P0"/>
    <appender-ref ref="P1"/>
    <appender-ref ref="P2"/>
    <appender-ref ref="P3"/>
    <appender-ref ref="P4"/>
    <appender-ref ref="P5"/>
    <appender-ref ref="P6"/>
  </root>
</configuration>
