title: A metropolitan line is switched to its spare, and replaced if it cannot be repaired
plan: J2
source: [J2-5.6]
facts: {fault: metropolitan line, owner: own unit, spare_line: true}
events:
  - {at: "2026-05-02 09:00", what: discovered}
  - {at: "2026-05-02 15:00", what: line beyond repair}
expect:
  clocks:
    - {what: switch to the spare line, from: incident unit, start: "2026-05-02 09:00", clause: J2-5.6}
    - {what: temporary line, from: incident unit, start: "2026-05-02 15:00", clause: J2-5.6}
