title: Cleaning waits for the evidence, and the member units hear of the end
plan: C
events:
  - {at: "2026-05-16 10:00", what: response started, by: city command office, level: IV}
  - {at: "2026-05-16 11:00", what: system cleaned, id: early}
  - {at: "2026-05-16 12:00", what: evidence taken}
  - {at: "2026-05-16 13:00", what: system cleaned}
expect:
  refused: [{event: early, why: evidence not taken}]
  chain: [{who: vice mayor in charge, does: approves}, {who: member units, does: are told}]
