title: A major incident has two reports, and a new duty holder is filed with the police too
plan: J2
source: [J2-4.1]
events:
  - {at: "2026-04-13 09:00", what: graded, level: II}
  - {at: "2026-04-14 09:00", what: disposal finished}
  - {at: "2026-04-15 09:00", what: duty holder changed, by: responsible unit}
expect:
  clocks:
    - {what: major incident report, from: responsible unit, to: [city information office], start: "2026-04-13 09:00"}
    - {what: result report, from: responsible unit, to: [city information office], start: "2026-04-14 09:00"}
    - {what: filing, to: [city information office, police network supervision], start: "2026-04-15 09:00", clause: J2-4.1}
