title: Important news is reported promptly to the same recipient
plan: cac
source: [CAC-7]
events:
  - {at: "2026-10-02 01:00", what: verified, by: security office, level: III}
  - {at: "2026-10-03 09:00", what: important news, by: incident unit}
  - {at: "2026-10-03 10:01", what: now}
expect:
  missing: [{what: further report, to: [provincial cyberspace office]}]
