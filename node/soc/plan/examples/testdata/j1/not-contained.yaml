title: What is not under control is graded anew, and the command post gets its two teams
plan: J1
source: [J1-5.4.1]
events:
  - {at: "2026-09-15 08:00", what: graded, by: city internet security office, level: III}
  - {at: "2026-09-15 11:00", what: not contained, by: incident unit}
expect:
  duties: [grade the incident anew, set up the city command post, liaison team, handling team, set up a command post on site]
  clocks: [{what: report, from: city internet security office, to: [city government], start: "2026-09-15 11:00"}]
