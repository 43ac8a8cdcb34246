title: The handling of a defacement is filed with the information office and the police
plan: J2
source: [J2-5.2]
facts: {class: 网页篡改事件, target: website}
events:
  - {at: "2026-04-20 10:00", what: step done, step: 4}
expect:
  clocks:
    - {what: filing, from: incident unit, to: [city information office, police network supervision], start: "2026-04-20 10:00",
       clause: J2-5.2 (5)}
