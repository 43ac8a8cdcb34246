// Package logsql is the search language: that of the event store's engine, LogsQL, read by the engine's own parser, also where no engine runs.
//
// Parse checks a query and writes it as the engine wants it; ParseFilter makes of its first part, which may be all there is, a Filter that judges
// events in memory. Both understand the same four things that the engine does not:
//
//	word                       is looked for in every field, not in the message alone
//	message:…                  is the engine's _msg
//	event.id:=440106/n1/17     is the event that this node numbered so; alerts have an event.id of their own
//	event.severity:>=高危       is 3; 低危 中危 高危 危急, or low medium high critical
//	tags:=x, tags:in(x, y)     of a list: one of its items is enough
//
// This works on tokens before the first "|"; what comes after is the engine's alone. An Error says at which character the engine stopped.
//
// Expand comes before both for what people type: it writes Chinese words, words in any case, networks, field=value and full-width signs as plain LogsQL.
// Indexed writes such a query once more for this node's engine, so that words in any case use its bloom filters.
//
// Concurrency: Query and Filter are immutable. A Row belongs to one goroutine.
package logsql
