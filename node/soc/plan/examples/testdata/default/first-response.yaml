title: A grading starts the first response, and a late start is late
plan: C
source: [C-4.2, L-11.3, C-5.1]
events:
  - {at: "2026-05-20 09:00", what: graded, by: county cyberspace office, level: III}
  - {at: "2026-05-20 09:30", what: plan started, id: start, by: county command}
  - {at: "2026-05-20 09:40", what: crime suspected, by: incident unit}
  - {at: "2026-05-20 12:00", what: disposal finished, by: incident unit}
expect:
  judged: [{event: start, is: late, late_by: 20m}]
  clocks: [{what: securing of the scene, from: incident unit}]
  missing: [{what: crime report, to: [police]}, {from: county cyberspace office, due: at once}]
  duties: [count the losses]
