title: A regulator's notice starts the plan and asks for its update, also at the lowest level
plan: C
source: [D-7.7-b]
events:
  - {at: "2026-05-18 09:00", what: verified, level: IV}
  - {at: "2026-05-18 09:30", what: notified by a regulator}
  - {at: "2026-05-18 12:00", what: now}
expect:
  clocks:
    - {what: start of the plan, from: county command, start: "2026-05-18 09:30", due: at once, clause: D-7.7-b}
    - {what: update of the plan, from: county cyberspace office, start: "2026-05-18 09:30", clause: D-7.7-b}
