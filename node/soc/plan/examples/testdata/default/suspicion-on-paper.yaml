title: After the call, the form of a suspected incident falls due
plan: C
source: [C-3.1.3, C-4.2]
events:
  - {at: "2026-03-10 09:00", what: reported, by: member unit, to: [county cyberspace office], via: phone}
  - {at: "2026-03-10 10:01", what: verified, by: county cyberspace office, level: IV}
expect:
  missing: [{what: written report of a suspicion, from: member unit}]
  duties: [start the plan and take the first measures]
