title: The hour runs from the intake, and a later report does not restart it
plan: J1
source: [J1-5.1.4, J1-5.1.5]
events:
  - {at: "2026-09-15 08:00", what: received, by: duty officer}
  - {at: "2026-09-15 08:05", what: recorded, id: gap, by: duty officer, lacks: [预计损失]}
  - {at: "2026-09-15 08:06", what: handed over, id: nobody, by: duty officer, lacks: [接收机构]}
  - {at: "2026-09-15 08:10", what: graded, by: city internet security office, level: II}
  - {at: "2026-09-15 08:40", what: reported, by: incident unit, to: [city internet security office]}
expect:
  refused: [{event: gap, why: field missing}, {event: nobody, why: field missing}]
  clocks: [{from: city internet security office, via: oral, due: "2026-09-15 09:00"}]
