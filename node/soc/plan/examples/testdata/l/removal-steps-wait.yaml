title: The step that removes a program waits for the verified plan
plan: L
source: [L-11.3]
facts: {code: MI}
events:
  - {at: "2026-08-26 09:00", what: verified, by: working group}
  - {at: "2026-08-26 09:30", what: step done, id: removed, step: 4}
  - {at: "2026-08-26 09:40", what: system cleaned, id: cleaned, by: response team}
  - {at: "2026-08-26 10:00", what: step done, step: 2}
  - {at: "2026-08-26 10:30", what: step done, step: 3}
  - {at: "2026-08-26 11:00", what: step done, step: 4}
expect:
  refused: [{event: removed, why: plan not verified}, {event: cleaned, why: plan not verified}]
