title: An investigation report needs every field that the clause names
plan: J1
source: [J1-6.2]
events:
  - {at: "2026-10-20 09:00", what: response ended}
  - {at: "2026-10-28 09:00", what: review finished, id: empty, lacks: [起因, 性质, 影响, 责任, 经验教训, 恢复重建]}
expect:
  refused:
    - {event: empty, why: field missing, missing: [起因, 性质, 影响, 责任, 经验教训, 恢复重建], clause: J1-6.2}
