title: Working days go on into a year whose holidays are not published yet, without its statutory holidays
plan: C
events:
  - {at: "2026-12-31 23:50", what: verified, by: county cyberspace office, level: II}
expect:
  clocks:
    - {what: report, from: county government, to: [city government office], via: phone, due: "2027-01-01 00:10"}
    - {what: closure, due: "2027-01-12"}
