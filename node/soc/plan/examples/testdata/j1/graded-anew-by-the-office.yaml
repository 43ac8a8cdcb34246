title: What is not contained is graded anew by the city's office, promptly
plan: J1
source: [J1-5.4.1, J1-5.2.3]
events:
  - {at: "2026-09-15 08:00", what: graded, by: city internet security office, level: III}
  - {at: "2026-09-15 11:00", what: not contained, by: incident unit}
  - {at: "2026-09-15 11:10", what: regraded, id: unit, by: incident unit, level: II}
  - {at: "2026-09-15 11:20", what: handling plan drafted, by: incident unit}
  - {at: "2026-09-15 11:30", what: handling plan checked, id: checked, by: incident unit}
  - {at: "2026-09-15 12:01", what: handling plan approved, id: approved, by: city internet security office}
expect:
  refused: [{event: unit, why: wrong role}, {event: checked, why: wrong role}, {event: approved, why: wrong role}]
  missing: [{what: new grading}, {what: report, to: [city government]}]
