title: Every row of the table of levels, and the graver one of two that fit
plan: C
rows:
  - {facts: {object: cii, loss: especially_severe}, level: I, because: C-1.4 (1)①}
  - {facts: {object: other, loss: none, data: {kind: state secret, act: leaked, threat: especially_serious}}, level: I, because: C-1.4 (1)②}
  - {facts: {object: other, other_threat: especially_serious}, level: I, because: C-1.4 (1)③}
  - {facts: {object: important, loss: severe}, level: II, because: C-1.4 (2)①}
  - {facts: {data: {kind: key data, threat: serious}}, level: II, because: C-1.4 (2)②}
  - {facts: {other_threat: serious}, level: II, because: C-1.4 (2)③}
  - {facts: {object: cii, loss: fairly_large}, level: III, because: C-1.4 (3)①}
  - {facts: {data: {kind: important sensitive information, threat: fairly_serious}}, level: III, because: C-1.4 (3)②}
  - {facts: {other_threat: fairly_serious}, level: III, because: C-1.4 (3)③}
  - {facts: {object: other, loss: small}, level: IV, because: C-1.4 (4)}
  - {facts: {object: cii, loss: fairly_large, other_threat: especially_serious}, level: I, because: C-1.4 (1)③}
