title: The police have two hours to arrive after an intrusion into a website
plan: J2
source: [J2-5.3]
facts: {class: 漏洞利用事件, target: website}
events:
  - {at: "2026-04-20 20:00", what: discovered, by: incident unit}
  - {at: "2026-04-20 20:05", what: reported, by: incident unit, to: [police network supervision], step: 1}
expect:
  clocks:
    - {what: on site, from: police network supervision, start: "2026-04-20 20:05", due: "2026-04-20 22:05"}
