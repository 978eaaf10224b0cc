<!-- Without this file, ArchUnit writes a line for each class that it reads. -->
<configuration>
  <root level="OFF"/>
</configuration>
