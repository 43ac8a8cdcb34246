title: A response opens the office's tasks for people, authority and resources
plan: J1
source: [J1-5.2.3]
events:
  - {at: "2026-06-17 09:00", what: response started, by: city government, level: I}
expect:
  duties: [office calls in experts and technicians, office grants the authority that the handlers need, office provides the resources]
