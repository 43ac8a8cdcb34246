title: The city cannot end the province's response after the level was lowered
plan: C
source: [C-4.4.1, C-4.3.2, C-7.3]
events:
  - {at: "2026-05-20 09:00", what: response started, by: provincial cyberspace commission, level: II}
  - {at: "2026-05-21 09:00", what: regraded, by: incident unit, level: IV, reason: it was smaller}
  - {at: "2026-05-21 10:00", what: response ended, id: city, by: city command office}
  - {at: "2026-05-21 11:00", what: response ended, by: provincial command office}
expect:
  refused: [{event: city, why: wrong role, clause: C-4.4.1}]
  duties: [back up the data, coordinate with the departments, warn the units, review the plan]
