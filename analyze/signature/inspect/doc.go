// Package inspect evaluates the byte keywords of one rule on one buffer: content with its modifiers, pcre, isdataat,
// byte_test, byte_jump, byte_extract, byte_math, bsize and base64_decode.
//
// A Program is the list of these keywords in rule order, and is evaluated as in Suricata. A relative keyword starts
// where the previous match ended. When a relative keyword fails, the content or pcre that it depends on is retried at
// its next occurrence. When an absolute keyword fails, backtracking cannot help and the search ends. The whole search
// is bounded by baseWorkLimit.
//
// The package knows nothing of rules, flows, alerts, or the source of a buffer.
//
// A Program is immutable and safe for concurrent use; a Scratch belongs to one goroutine. Matching allocates nothing,
// except inside the backtracking regular expression engine.
package inspect
