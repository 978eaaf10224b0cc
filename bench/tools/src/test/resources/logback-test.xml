<!-- Tests judge what happens, not what is logged; whoever looks for a reason sets INFO here. -->
<configuration>
  <root level="OFF"/>
</configuration>
