title: Any other incident from level III is reported to the provincial cyberspace office within four hours of its discovery
plan: C
source: [CAC-4]
facts: {object: other}
events:
  - {at: "2026-09-01 10:00", what: discovered, by: incident unit}
  - {at: "2026-09-01 10:20", what: verified, by: county cyberspace office, level: III}
expect:
  clocks: [{what: national report, from: incident unit, to: [provincial cyberspace office], due: "2026-09-01 14:00", clause: CAC-4}]
  absent: [{to: [protection department]}]
