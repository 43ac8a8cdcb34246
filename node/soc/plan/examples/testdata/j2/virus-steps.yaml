title: The computer goes back on the net only after it was cleaned, and somebody is told after two hours
plan: J2
facts: {class: 计算机病毒事件, target: website}
events:
  - {at: "2026-03-24 09:00", what: discovered, by: incident unit}
  - {at: "2026-03-24 09:00", what: step done, step: 1}
  - {at: "2026-03-24 09:10", what: step done, id: skipped, step: 3}
  - {at: "2026-03-24 09:20", what: step done, step: 2}
  - {at: "2026-03-24 10:00", what: step done, step: 3}
  - {at: "2026-03-24 10:10", what: step done, step: 5}
  - {at: "2026-03-24 11:30", what: step done, step: 6}
expect:
  refused: [{event: skipped, why: wrong order, clause: J2-5.1 (2)}]
  escalations: [{at: "2026-03-24 11:00", to: [unit security lead, city information office], because: J2-5.1 (4) 2)}]
