title: The handling of a denial of service is filed with the information office and the police
plan: J2
source: [J2-5.4]
facts: {class: 拒绝服务事件, target: website}
events:
  - {at: "2026-04-20 10:00", what: step done, step: 4}
expect:
  clocks:
    - {what: filing, from: incident unit, to: [city information office, police network supervision], start: "2026-04-20 10:00",
       clause: J2-5.4 (5)}
