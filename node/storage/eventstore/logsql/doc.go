// Package logsql implements the search language. It is LogsQL, the language of the event store's engine (VictoriaLogs),
// and is parsed by the engine's own parser, even on nodes where no engine runs.
//
// Parse validates a query and rewrites it for the engine. ParseFilter compiles a query without pipes into a Filter,
// which evaluates events in memory. Both support these extensions to LogsQL:
//
//	word                       is searched in every field, not only in the message
//	message:…                  is the engine's _msg
//	event.id:=440106/n1/17     selects the event with that node and sequence number; alerts have their own event.id
//	event.severity:>=高危       is 3; 低危 中危 高危 危急, or low medium high critical
//	tags:=x, tags:in(x, y)     on a list field, matches if any item does
//
// The rewriting works on the tokens before the first "|"; the rest goes to the engine unchanged. An Error gives the
// character at which the parser stopped.
//
// User input goes through Expand first. It translates Chinese words and names of fields, case-insensitive words,
// networks, field=value and full-width punctuation into plain LogsQL. Indexed rewrites an expanded query again for this
// node's engine, so that case-insensitive words can use its bloom filters.
//
// ParsePlan divides a query with statistics into the part that each site runs and the part that runs on the merged
// groups. RunPipes evaluates pipes in memory.
//
// Concurrency: Query and Filter are immutable. A Row must be used by one goroutine at a time.
package logsql
