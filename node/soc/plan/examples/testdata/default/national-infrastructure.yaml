title: An incident at critical infrastructure is reported under the national rules within an hour of its discovery
plan: C
source: [CAC-4]
facts: {object: cii}
events:
  - {at: "2026-09-01 10:00", what: discovered, by: incident unit}
  - {at: "2026-09-01 10:20", what: verified, by: county cyberspace office, level: III}
  - {at: "2026-09-02 17:00", what: disposal finished, by: incident unit}
expect:
  clocks:
    - {what: national report, from: incident unit, to: [protection department, police], due: "2026-09-01 11:00", clause: CAC-4}
    - {what: summary report, from: incident unit, to: [protection department, police], due: "2026-10-02", clause: CAC-8}
  absent: [{to: [provincial cyberspace office]}]
