title: Experts follow a blue warning, and one of two persons confirms it
plan: C
source: [C-3.4.2 (2)]
events:
  - {at: "2026-07-02 09:30", what: warning issued, by: city emergency bureau command centre, colour: 蓝, to: [engineer Li, engineer Wu]}
  - {at: "2026-07-02 09:40", what: receipt confirmed, by: engineer Wu}
expect:
  duties: [experts follow the situation, county command office starts its plan]
  unconfirmed: [engineer Li]
