title: An incident at critical infrastructure is reported under the national rules within an hour of its discovery
plan: C
source: [CAC-4]
facts: {object: cii}
events:
  - {at: "2026-09-01 10:00", what: discovered, by: incident unit}
  - {at: "2026-09-01 10:20", what: verified, by: county cyberspace office, level: III}
expect:
  clocks: [{what: national report, from: incident unit, to: [protection department, police], due: "2026-09-01 11:00", clause: CAC-4}]
  absent: [{to: [provincial cyberspace office]}]
