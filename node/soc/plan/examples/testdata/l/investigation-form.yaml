title: An investigation report needs every field that the clause names
plan: L
source: [L-11.5]
events:
  - {at: "2026-10-20 09:00", what: response ended}
  - {at: "2026-10-28 09:00", what: review finished, id: empty, lacks: [性质, 原因, 经过, 危害和影响, 调查处理建议, 安全防范措施, 对具体责任人的处罚决定]}
expect:
  refused:
    - {event: empty, why: field missing, missing: [性质, 原因, 经过, 危害和影响, 调查处理建议, 安全防范措施, 对具体责任人的处罚决定], clause: L-11.5}
