title: Key periods, the yearly assessment and warnings are not lost with this plan
plan: j2
source: [D-7.5-a, D-7.5-b, D-7.6-b, D-6.5.3-b]
facts: {key_period: {from: "2026-09-28", until: "2026-10-08"}}
events:
  - {at: "2026-09-28 09:00", what: performance assessed}
  - {at: "2026-09-28 10:00", what: drill held}
  - {at: "2026-09-28 11:00", what: registered, register: device-check}
  - {at: "2026-09-29 09:00", what: warning issued, id: unit, by: incident unit, colour: red}
  - {at: "2026-09-29 09:10", what: warning issued, id: gap, by: city information office, colour: red, lacks: [威胁方式]}
  - {at: "2026-09-29 09:20", what: warning issued, by: city information office, colour: red}
expect:
  duties: [24-hour duty, make the roster, send the notice, check the systems, urge the fixes, retest the fixes]
  clocks: [{what: performance assessment, due: "2027-09-28"}, {what: check of core devices, due: "2026-10-28"}, {what: emergency drill, due: "2027-09-28"}]
  refused: [{event: unit, why: wrong issuer}, {event: gap, why: field missing}]
  warning: {is: active, colour: red}
