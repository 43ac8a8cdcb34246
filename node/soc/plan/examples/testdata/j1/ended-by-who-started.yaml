title: The government ends its response, also at a lower level, and the plan is then reviewed
plan: J1
source: [J1-5.5.1, J1-6.2]
facts: {systems_normal: true, derived_incidents_gone: true, dangers_removed: true}
events:
  - {at: "2026-09-15 08:00", what: response started, by: city government, level: II}
  - {at: "2026-09-16 08:00", what: regraded, by: city internet security office, level: IV, reason: it was smaller}
  - {at: "2026-09-16 09:00", what: response ended, id: office, by: city internet security office}
  - {at: "2026-09-16 09:10", what: proposed, by: city command post, subject: end response}
  - {at: "2026-09-16 09:20", what: response ended, by: city government}
expect:
  refused: [{event: office, why: wrong role, clause: J1-5.5.1}]
  duties: [review the plan]
