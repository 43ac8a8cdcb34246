title: After a response the losses are counted and the rebuilding is planned
plan: J1
source: [J1-6.1, J1-6.3]
facts: {systems_normal: true, derived_incidents_gone: true, dangers_removed: true}
events:
  - {at: "2026-06-17 09:00", what: response started, by: city internet security office, level: IV}
  - {at: "2026-06-18 09:00", what: response ended, by: city internet security office}
expect:
  duties: [review the plan and revise it if needed, count the losses and plan compensation and rebuilding]
