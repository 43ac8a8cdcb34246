title: Key periods, the yearly assessment are not lost with this plan
plan: j1
source: [D-7.5-a, D-7.5-b, D-7.6-b]
facts: {key_period: {from: "2026-09-28", until: "2026-10-08"}}
events:
  - {at: "2026-09-28 09:00", what: performance assessed}
expect:
  duties: [24-hour duty, make the roster, send the notice, check the systems, urge the fixes, retest the fixes]
  clocks: [{what: performance assessment, due: "2027-09-28"}]
