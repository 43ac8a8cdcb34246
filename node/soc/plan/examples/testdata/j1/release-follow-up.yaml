title: The press office speaks to the public, and each follow-up is approved again
plan: J1
source: [J1-6.4.2]
events:
  - {at: "2026-10-14 09:00", what: graded, by: city internet security office, level: II}
  - {at: "2026-10-14 10:00", what: approved, by: city internet security office, subject: public release}
  - {at: "2026-10-14 10:10", what: information released, id: office, by: city internet security office, to: [the public]}
  - {at: "2026-10-14 10:20", what: information released, by: city press office, to: [the public]}
  - {at: "2026-10-15 10:00", what: information released, id: follow-up, by: city press office, to: [the public]}
  - {at: "2026-10-15 10:10", what: approved, by: city internet security office, subject: public release}
  - {at: "2026-10-15 10:20", what: information released, by: city press office, to: [the public]}
expect:
  refused: [{event: office, why: wrong role}, {event: follow-up, why: not approved}]
