# PHP's error log.
pack: php
marker: ["PHP Fatal error:", "PHP Parse error:", "PHP Warning:", "PHP Notice:", "PHP Deprecated:", "PHP Recoverable fatal error:", "PHP Catchable fatal error:"]
begin: message
read: ["PHP {kind}: {reason}", "[{_:word} {_:word} {_:word}] PHP {kind}: {reason}", "[{_:word} {_:word}] PHP {kind}: {reason}"]
tables:
  word: {"*error": fatal, warning: warning, notice|deprecated: notice}
  grade: {"*error": 高危, warning: 中危}
fields: {event.kind: =event, event.category: =web, log.level: kind word, severity: kind grade, event.reason: reason}
logsource: {product: php}
