// Package logs holds the parts common to all log inputs: the [Input] interface of a transport, the [Out] that receives
// its lines, the [Sender] of a line, stream framing, and the header that most lines begin with.
//
// Each transport is a sub-package with the same layout: config.go has the settings, run.go does the I/O, and parse.go
// decodes. A transport knows nothing about fields, rules or stores. It splits lines, identifies their sender, and
// acknowledges the lines once they are on disk. The [Intake] implementation decides how a line is processed.
//
// Concurrency: an Out belongs to one goroutine. Senders and the Intake are shared.
package logs
