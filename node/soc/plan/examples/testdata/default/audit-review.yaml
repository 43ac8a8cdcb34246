title: The audit is reviewed every month
plan: C
source: [D-6.7.3-b]
events:
  - {at: "2026-03-02 09:00", what: registered, register: audit-review}
  - {at: "2026-04-03 09:00", what: now}
expect:
  missing: [{what: review of the audit, due: "2026-04-02"}]
