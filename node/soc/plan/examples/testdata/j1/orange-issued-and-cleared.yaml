title: Only the authorised department issues an orange or red warning, and the office may clear it
plan: J1
source: [J1-4.3.2]
events:
  - {at: "2026-09-03 08:30", what: assessed, by: city internet security office, level: II}
  - {at: "2026-09-03 09:00", what: warning issued, id: orange, by: city internet security office, colour: orange}
  - {at: "2026-09-03 09:10", what: warning issued, by: authorised department, colour: orange}
  - {at: "2026-09-03 10:00", what: warning raised, id: red, by: city internet security office, colour: red}
  - {at: "2026-09-04 09:00", what: warning cleared, id: stranger, by: city press office}
  - {at: "2026-09-04 09:10", what: warning cleared, by: city internet security office}
expect:
  refused: [{event: orange, why: wrong issuer}, {event: red, why: wrong issuer}, {event: stranger, why: wrong role}]
  warning: {is: cleared, colour: orange, level: II}
