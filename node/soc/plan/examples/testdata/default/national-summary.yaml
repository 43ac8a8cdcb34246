title: An incident from level III is summed up for the provincial cyberspace office within 30 days of its disposal
plan: C
source: [CAC-8]
facts: {object: other}
events:
  - {at: "2026-03-02 09:00", what: discovered, by: incident unit}
  - {at: "2026-03-02 09:20", what: verified, by: county cyberspace office, level: III}
  - {at: "2026-03-05 17:00", what: disposal finished, by: incident unit}
  - {at: "2026-03-20 09:00", what: reported, id: summary, by: incident unit, to: [provincial cyberspace office], form: summary of the incident, lacks: [教训]}
expect:
  clocks: [{what: summary report, to: [provincial cyberspace office], due: "2026-04-04", clause: CAC-8}]
  refused: [{event: summary, why: field missing, missing: [教训], clause: CAC-8}]
