title: In a key period somebody is there day and night, and each day has its report
plan: C
facts: {key_period: {from: "2026-09-28", until: "2026-10-08"}}
events:
  - {at: "2026-09-28 18:00", what: daily report sent}
  - {at: "2026-09-30 08:00", what: now}
expect:
  duties: [24-hour duty, make the roster, send the notice, check the systems, urge the fixes, retest the fixes]
  missing: [{what: daily report, day: "2026-09-29", clause: D-7.5-b}]
  not_missing: [{what: daily report, day: "2026-09-30"}]
