title: In an urgent case the website is disconnected before anybody is called
plan: J2
source: [J2-5.2]
facts: {class: 网页篡改事件, urgent: true}
events:
  - {at: "2026-05-02 22:40", what: discovered, by: duty officer}
  - {at: "2026-05-02 22:42", what: now}
expect:
  clocks:
    - {what: disconnection, from: duty officer, start: "2026-05-02 22:40", due: at once, clause: J2-5.2 (1)}
