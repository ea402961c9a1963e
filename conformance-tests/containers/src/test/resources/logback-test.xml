<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n%ex{short}</pattern></encoder>
  </appender>
  <logger name="io.matriarch" level="${log.level:-INFO}"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
