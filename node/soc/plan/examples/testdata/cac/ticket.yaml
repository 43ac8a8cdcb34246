title: A ticket is due in three working days, as under the default plan
plan: cac
source: [D-7.3.2-b]
events:
  - {at: "2026-05-11 09:00", what: notice sent, by: security office, to: [owner unit], subject: weak password}
expect:
  clocks: [{what: fix, from: owner unit, due: "2026-05-14", clause: D-7.3.2-b}]
