id: "440106"
plan: 测试预案 | a plan for tests
based_on: j2
take: all
linkage:
  - clause: D-6.5.4-c
    rows:
      - {id: attackers, alert: {level: 2, detector: signature}, do: 封禁, for: 1分钟, most: 2}
      - {id: taken-over, alert: {level: 1, detector: intel}, do: 隔离, whom: 来源, for: 1小时}
      - {id: mimikatz, alert: {level: 1, rule: windows-mimikatz}, do: 隔离, for: 1小时, most: 3}
      - {id: core, by_hand: true, on: core, do: 封禁, for: 1小时, approve: 市信息办}
