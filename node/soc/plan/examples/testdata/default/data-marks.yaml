title: The same threat from data counts only if the data carry one of the three marks
plan: C
source: [C-1.4, C-8.1]
rows:
  - {facts: {data: {kind: state secret, act: stolen, threat: serious}}, level: II, because: C-1.4 (2)②}
  - {facts: {data: {kind: important sensitive information, act: stolen, threat: serious}}, level: II, because: C-1.4 (2)②}
  - {facts: {受害数据: 关键数据, 受害方式: 窃取, 数据威胁: 严重}, level: II, because: C-1.4 (2)②}
  - {facts: {data: {kind: other data, act: stolen, threat: serious}}, level: IV, because: C-1.4 (4)}
