title: During a blue warning people stay reachable, and the upward report can be late
plan: C
source: [C-3.4.2]
events:
  - {at: "2026-06-01 09:00", what: warning issued, by: city emergency bureau command centre, colour: blue}
  - {at: "2026-06-01 13:01", what: now}
expect:
  duties: [staff stay reachable, support team works out a response]
  missing: [{what: progress, from: county command office, to: [city command office]}]
