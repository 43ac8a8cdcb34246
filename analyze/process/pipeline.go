package process

import (
	"slices"
	"strings"
	"time"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

// Linux logs the commands of a typed pipeline as sibling processes, in any order, and logs no pipes. This file joins two
// siblings that start together, if one writes code or an archive to its output and the other can only read its input.

const (
	maxPipeDelay     = time.Second
	maxPipeEnds      = 4 // of one parent
	maxPipeEndBytes  = 2048
	maxPipesPerShard = 64
)

// pipeContent is what a program writes to a pipe, or expects from one.
type pipeContent uint8

const (
	noContent pipeContent = iota
	code                  // for an interpreter
	data                  // for a network connection
)

// pipeEnd is a process that may be a part of a pipeline.
type pipeEnd struct {
	pid           uint32
	started       int64
	command       string
	reads, writes pipeContent
}

var (
	pipePrograms = strings.Fields("curl wget base64 base32 xxd openssl nc ncat netcat nc.openbsd nc.traditional telnet " +
		"tar mysqldump pg_dump pg_dumpall sudo busybox")
	// inputAsScript matches the arguments with which an interpreter takes its code from its input.
	inputAsScript = lazyregexp.New(`^( -[eiuxE]+)*( (-|-[eux]*s|/dev/stdin|/dev/fd/\d+)( .*)?)?$`)
	plainWord     = lazyregexp.New(`^[\w./:=@%+,-]+$`)
)

// findPipeContents returns what a process reads from its input and writes to its output.
func findPipeContents(p *process, line string) (reads, writes pipeContent) {
	if p.kind == program.Shell || p.kind == program.Interpreter {
		return findInterpreterContents(line)
	}
	if !slices.Contains(pipePrograms, p.name()) {
		return noContent, noContent
	}
	calls := cmdline.ParseLinuxLine(p.executable, line).Calls
	at := slices.IndexFunc(calls, func(c cmdline.Call) bool { return c.Program != "sudo" && c.Program != "busybox" })
	if at < 0 {
		return noContent, noContent
	}
	call := &calls[at]
	if kind := program.Describe(call.Program).Kind; kind == program.Shell || kind == program.Interpreter {
		return findInterpreterContents(call.Text)
	}
	return findToolContents(call)
}

func findInterpreterContents(line string) (reads, writes pipeContent) {
	name, _, _ := strings.Cut(line, " ")
	switch arguments := strings.TrimRight(line[len(name):], " "); {
	case name == "" || name[0] == '-', !inputAsScript.MatchString(arguments): // a login shell begins with a dash
		return noContent, noContent
	case arguments == " -i":
		return code, data
	}
	return code, noContent
}

func findToolContents(call *cmdline.Call) (reads, writes pipeContent) {
	terms := call.AppendTerms(nil)
	has := func(options ...string) bool {
		return slices.ContainsFunc(options, func(option string) bool { return slices.Contains(terms, option) })
	}
	switch name := call.Program; {
	case name == "curl" && (!has("-o", "-O", "-I") || has("-o=-", "-")),
		name == "wget" && has("-O=-", "-", "-O=/dev/stdout"),
		name == "xxd" && has("-r"),
		(name == "base64" || name == "base32" || name == "openssl") && has("-d"):
		return noContent, code
	case name == "nc" && !has("-z"), name == "telnet", name == "openssl" && has("s_client"):
		return data, code
	case name == "tar" && has("-"), strings.Contains(name, "dump"):
		return noContent, data
	}
	return noContent, noContent
}

// quoteWords returns a logged command line in a form that a shell reads as the same words.
func quoteWords(line string) string {
	words := strings.Fields(line)
	for i, word := range words {
		if !plainWord.MatchString(word) {
			words[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Clone(strings.Join(words, " "))
}

// feeds reports whether the output of end goes to next. A shell forks the commands of a pipeline from left to right.
func (end *pipeEnd) feeds(next *pipeEnd) bool {
	return end.writes != noContent && end.writes == next.reads && end.pid < next.pid && next.pid-end.pid <= maxPIDGap &&
		time.Duration(next.started-end.started).Abs() <= maxPipeDelay
}

// joinPipeline adds to the event of a new process the pipeline that it forms with a sibling. parent may be nil.
func (s *shard) joinPipeline(r *record, p, parent *process, e *event.Event) {
	// The rules have already seen a pipeline that stands in the parent's command line.
	if parent == nil || parent.hasPipeInLine || parent.executable != "" && parent.kind != program.Shell {
		return
	}
	end := pipeEnd{pid: p.pid, started: r.time}
	end.reads, end.writes = findPipeContents(p, r.self.commandLine)
	if end.reads == noContent && end.writes == noContent {
		return
	}
	end.command = quoteWords(shorten(r.self.commandLine, maxPipeEndBytes))
	k := key{r.host, parent.serial}
	siblings, _ := s.pipeEnds.Get(k)
	for i, sibling := range slices.Backward(siblings) {
		first, second := &sibling, &end
		if first.pid > second.pid {
			first, second = second, first
		}
		if first.feeds(second) {
			e.Str(event.ProcessPipeline, first.command+" | "+second.command)
			s.pipeEnds.Add(k, slices.Delete(siblings, i, i+1))
			return
		}
	}
	if len(siblings) == maxPipeEnds {
		siblings = slices.Delete(siblings, 0, 1)
	}
	s.pipeEnds.Add(k, append(siblings, end))
}
