title: The regulator and the police get the summary of every incident
plan: L
source: [L-9.2]
events:
  - {at: "2026-08-25 09:00", what: response ended, by: head of the leading group}
  - {at: "2026-09-02 10:00", what: review finished, by: working group}
expect:
  clocks: [{what: summary report, from: leading group, to: [regulator, police], start: "2026-09-02 10:00", clause: L-9.2 c)}]
