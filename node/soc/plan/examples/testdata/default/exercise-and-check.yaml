title: An exercise and a special check each bring their tasks
plan: C
source: [D-7.4.1-a, D-7.4.2]
facts: {exercise: {from: "2026-08-03", until: "2026-08-07"}, special_check: {from: "2026-08-01", until: "2026-08-20"}}
events:
  - {at: "2026-08-04 09:00", what: now}
expect:
  duties: [write the defence plan, check and fix before the exercise, monitor during the exercise, urge the owners, check what the notice names, report the results]
