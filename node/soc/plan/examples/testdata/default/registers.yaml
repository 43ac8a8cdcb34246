title: Each list has its next date, counted from the last time
plan: C
events:
  - {at: "2026-02-01 10:00", what: intelligence updated}
  - {at: "2026-01-31 10:00", what: library updated}
  - {at: "2026-02-01 10:00", what: risks assessed}
  - {at: "2026-02-01 10:00", what: plan evaluated}
  - {at: "2026-02-01 10:00", what: performance assessed}
  - {at: "2026-02-01 10:00", what: drill held}
  - {at: "2026-02-01 10:00", what: registered, register: clock-sync}
  - {at: "2026-02-01 10:00", what: registered, register: meeting}
  - {at: "2026-02-01 10:00", what: registered, register: week}
  - {at: "2026-02-01 10:00", what: registered, register: compliance}
  - {at: "2026-02-01 10:00", what: registered, register: training}
  - {at: "2026-02-01 10:00", what: registered, register: equipment}
  - {at: "2026-02-01 10:00", what: registered, register: budget}
  - {at: "2026-02-01 10:00", what: registered, register: zone}
expect:
  clocks:
    - {what: intelligence update, start: "2026-02-01 10:00", due: "2026-02-02 10:00", clause: "D-6.6.2-b"}
    - {what: library update, start: "2026-01-31 10:00", due: "2026-02-28", clause: "L-10"}
    - {what: risk assessment, start: "2026-02-01 10:00", due: "2026-02-08", clause: "M-6.2.2.4"}
    - {what: plan evaluation, start: "2026-02-01 10:00", due: "2027-02-01", clause: "C-7.3"}
    - {what: performance assessment, start: "2026-02-01 10:00", due: "2027-02-01", clause: "D-7.6-b"}
    - {what: emergency drill, start: "2026-02-01 10:00", due: "2027-02-01", clause: "D-7.7-c"}
    - {what: clock synchronisation, start: "2026-02-01 10:00", due: "2026-02-02 10:00", clause: "D-6.7.6-b, L-6.2-f"}
    - {what: operations meeting, start: "2026-02-01 10:00", due: "2026-02-15", clause: "D-7.1-c, M-6.2.1.2"}
    - {what: weekly report, start: "2026-02-01 10:00", due: "2026-02-08", clause: "M-6.2.1.2"}
    - {what: compliance assessment, start: "2026-02-01 10:00", due: "2027-02-01", clause: "D-7.4.2-c2"}
    - {what: training, start: "2026-02-01 10:00", due: "2027-02-01", clause: "D-7.6-a, C-7.2"}
    - {what: equipment, start: "2026-02-01 10:00", due: "2026-08-01", clause: "C-6.8"}
    - {what: budget, start: "2026-02-01 10:00", due: "2027-02-01", clause: "C-6.9"}
    - {what: monitored zones, start: "2026-02-01 10:00", due: "2027-02-01", clause: "D-5.2, D-7.3.1-a"}
