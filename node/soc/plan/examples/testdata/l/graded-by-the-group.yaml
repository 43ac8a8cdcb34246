title: Only the working group grades, and it names the handlers
plan: L
source: [L-11.1.4]
events:
  - {at: "2026-08-24 08:00", what: discovered, by: incident unit}
  - {at: "2026-08-24 09:00", what: graded, id: unit, by: incident unit, level: IV}
  - {at: "2026-08-24 09:10", what: graded, by: working group, level: II}
expect:
  refused: [{event: unit, why: wrong role, clause: L-11.1.4}]
  duties: [working group names the handlers]
