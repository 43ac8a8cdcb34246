title: No notice goes out before an analyst has found it true
plan: C
source: [D-5.4, D-7.3.2-a]
events:
  - {at: "2026-06-17 09:00", what: verification asked for}
  - {at: "2026-06-17 09:05", what: notice sent, id: unseen, to: [owner unit]}
  - {at: "2026-06-17 09:10", what: assessed, result: failed}
  - {at: "2026-06-17 09:15", what: notice sent, id: untrue, to: [owner unit]}
  - {at: "2026-06-17 09:20", what: assessed, result: passed}
  - {at: "2026-06-17 09:25", what: notice sent, to: [owner unit]}
expect:
  refused: [{event: unseen, why: not verified}, {event: untrue, why: not verified}]
