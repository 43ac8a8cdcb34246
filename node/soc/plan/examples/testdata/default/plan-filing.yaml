title: A plan that was filed is to be filed again within a year
plan: C
events:
  - {at: "2026-02-01 10:00", what: registered, register: plan-filing}
expect:
  clocks:
    - {what: plan filing, start: "2026-02-01 10:00", due: "2027-02-01", clause: "D-7.7-a, C-7.3, J1-8.5"}
