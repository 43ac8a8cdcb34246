title: The national table raises a heavy loss on an ordinary system to level III
plan: C
source: [C-1.4]
rows:
  - {facts: {object: other, loss: especially_severe}, level: III, because: GB/T 20986-2023}
  - {facts: {object: cii, loss: small, data: {kind: state secret, act: leaked, threat: serious}}, level: II}
  - {facts: {data: {kind: important sensitive information, act: tampered, threat: especially_serious}}, level: I}
  - {facts: {object: important, loss: fairly_large, other_threat: some}, level: III}
