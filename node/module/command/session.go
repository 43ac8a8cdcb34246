package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
	"fengsui/node/config"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

// session is the state shared by all copies of one command's Env. Parsing the flags modifies it.
type session struct {
	done <-chan struct{} // closed when the command's context ends
	// noun is the first word of the command's name. It selects the context for translations.
	noun          string
	language      i18n.Language
	json          bool             // --json, or a machine-readable -o format
	converter     *formatConverter // converts --json output to the -o format; nil without a machine-readable one
	shape         outputShape
	wroteStdout   atomic.Bool // something was written to standard output
	showsTime     atomic.Bool // the output has a time without a zone
	customZone    atomic.Bool // the user chose a time zone
	hadEmptyTable atomic.Bool // a table had no rows
	writeErr      error       // write error from Printf

	// These writers escape control characters. stdout is nil unless standard output is a terminal, because a pipe may
	// carry binary data.
	stdout, stderr *escapingWriter
}

// Begin returns the Env in which to run a command. name is the command's name as help lists it, such as "alert list".
// The caller must call End afterwards.
func (e Env) Begin(ctx context.Context, name string) Env {
	noun, verb, _ := strings.Cut(name, " ")
	s := &session{
		done:     ctx.Done(),
		noun:     noun,
		language: e.defaultLanguage(),
		// The verb implies the structure of the output. The command can still declare it with Flags.Rows or
		// Flags.Stream.
		shape: outputShape{list: verb == "list", stream: verb == "tail"},
	}
	e.session = s
	// Tests set e.Terminal to have all three streams treated as a terminal.
	onTerminal := e.Terminal || terminal.IsTerminal(e.Stdout)
	if onTerminal {
		s.stdout = &escapingWriter{out: e.Stdout}
	}
	s.stderr = &escapingWriter{out: e.Stderr}
	e.Stdout = &stream{w: e.Stdout, escaped: s.stdout, session: s, terminal: onTerminal, isStdout: true}
	e.Stderr = &stream{
		w:        e.Stderr,
		escaped:  s.stderr,
		session:  s,
		terminal: e.stderrIsTerminal(),
	}
	return e
}

// End completes the output of a command that returned err, and returns the error to report.
func (e Env) End(err error) error {
	s := e.session
	if s.converter != nil {
		err = cmp.Or(err, s.converter.close(err != nil))
	}
	// If the only output was an empty table, tell a user at a terminal that there were no results.
	onlyEmptyTable := s.hadEmptyTable.Load() && !s.wroteStdout.Load()
	if err == nil && onlyEmptyTable && terminal.IsTerminal(e.Stdout) && terminal.IsTerminal(e.Stderr) {
		e.Notef("no results\n")
	}
	// Times that are printed without a zone are Beijing time, unless the user chose a zone. Point that out to a user at
	// a terminal if this machine's zone is different.
	showedBeijingTime := s.showsTime.Load() && !s.customZone.Load()
	if err == nil && showedBeijingTime && e.stderrIsTerminal() && beijing.DiffersFromZoneOf(time.Now()) {
		e.Notef("times are Beijing time (UTC+8), not this machine's\n")
	}
	_ = s.stderr.flush() // there is nowhere to report this error
	// flush does nothing if s.stdout is nil.
	return cmp.Or(err, s.writeErr, s.stdout.flush())
}

// zonelessTime matches a time printed without a zone. Only the start of each write is searched, which covers the first
// rows of a table.
var zonelessTime = lazyregexp.New(`-\d\d \d\d:\d\d`)

// MarkCustomZone records that the command shows times in a zone that the user chose, so that End does not label them as
// Beijing time.
func (e Env) MarkCustomZone() {
	if e.session != nil {
		e.session.customZone.Store(true)
	}
}

// defaultLanguage follows the locale only on a terminal, because scripts inherit a locale unintentionally.
func (e Env) defaultLanguage() i18n.Language {
	language, ok := i18n.Parse(e.Getenv(config.EnvLanguage))
	if !ok && (e.Terminal || terminal.IsTerminal(e.Stdout)) {
		language, _ = i18n.Parse(cmp.Or(e.Getenv("LC_ALL"), e.Getenv("LC_MESSAGES"), e.Getenv("LANG")))
	}
	return language
}

func (s *session) printer() i18n.Printer {
	if s == nil || s.json {
		return i18n.Printer{Language: i18n.English}
	}
	return i18n.Printer{Language: s.language, Context: s.noun}
}

// Printer returns a printer for the user's language, or for English if the output is machine-readable.
func (e Env) Printer() i18n.Printer { return e.session.printer() }

// TranslateAs makes a command use the translations of another noun, whose output it shares.
func (e Env) TranslateAs(noun string) {
	if e.session != nil {
		e.session.noun = noun
	}
}

// Lang returns the code of the output language, "zh" or "en", in the form that api.Wording.In takes.
func (e Env) Lang() string { return string(e.Printer().Language) }

// T translates a fixed text.
func (e Env) T(text string) string { return e.Printer().T(text) }

// Message translates an already formatted English message, such as an error that the node has stored.
func (e Env) Message(text string) string { return e.Printer().Message(text) }

// Sprintf translates the format, and the arguments that are errors or Words.
func (e Env) Sprintf(format string, args ...any) string {
	translated := make([]any, len(args))
	for i, a := range args {
		if word, ok := a.(Word); ok {
			a = e.T(string(word))
		}
		translated[i] = a
	}
	return e.Printer().Sprintf(format, translated...)
}

// Printf writes the result of Sprintf to standard output. A failed write makes End return an error.
func (e Env) Printf(format string, args ...any) {
	text := usertext.EscapeControls(e.Sprintf(format, args...))
	if _, err := io.WriteString(e.Stdout, text); err != nil && e.session != nil {
		e.session.writeErr = fmt.Errorf("write result: %w", err)
	}
}

// Notef writes the result of Sprintf to standard error.
func (e Env) Notef(format string, args ...any) {
	_, _ = io.WriteString(e.Stderr, e.Sprintf(format, args...)) // there is nowhere to report this error
}

// Progress returns a progress indicator on standard error.
func (e Env) Progress() *terminal.Progress { return terminal.NewProgress(e.Stderr) }

// TranslatingWriter wraps w, typically a buffer. Tables and PrintPairs translate their output when they write to
// the returned writer, as they do for Stdout.
func (e Env) TranslatingWriter(w io.Writer) io.Writer {
	if e.session == nil {
		return w
	}
	return &stream{w: w, session: e.session}
}

// Interactive reports whether a user can see a prompt and answer it.
func (e Env) Interactive() bool {
	if e.Terminal {
		return true
	}
	in, isFile := e.Stdin.(*os.File)
	return isFile && terminal.IsTerminal(in) && terminal.IsTerminal(e.Stderr)
}

func (e Env) stderrIsTerminal() bool { return e.Terminal || terminal.IsTerminal(e.Stderr) }

// T is Env.T.
func (f *Flags) T(text string) string { return f.Env.T(text) }

// Sprintf is Env.Sprintf.
func (f *Flags) Sprintf(format string, args ...any) string { return f.Env.Sprintf(format, args...) }

// Printf is Env.Printf.
func (f *Flags) Printf(format string, args ...any) { f.Env.Printf(format, args...) }

// Notef is Env.Notef.
func (f *Flags) Notef(format string, args ...any) { f.Env.Notef(format, args...) }

// Word is a fixed text of the program, as opposed to data. Tables, PrintPairs and Sprintf translate it.
type Word = terminal.Word

// stream wraps a command's standard output or standard error. It records in the session which kind of output was
// written, and converts or escapes that output. It implements terminal.Stream.
type stream struct {
	w        io.Writer
	escaped  *escapingWriter // writes to w; nil if bytes pass unchanged
	session  *session
	terminal bool
	isStdout bool
}

func (s *stream) Write(p []byte) (int, error) {
	if s.isStdout && len(p) > 0 {
		s.session.wroteStdout.Store(true)
		if s.session.converter != nil {
			return s.session.converter.Write(p)
		}
		// Look for a time without a zone, so that End can tell the user which zone it is in.
		const searchedBytes = 1024
		start := p[:min(len(p), searchedBytes)]
		if !s.session.json && !s.session.showsTime.Load() && zonelessTime.Match(start) {
			s.session.showsTime.Store(true)
		}
	}
	if s.escaped != nil {
		return s.escaped.Write(p)
	}
	return s.w.Write(p)
}

func (s *stream) Unwrap() io.Writer     { return s.w }
func (s *stream) IsTerminal() bool      { return s.terminal }
func (s *stream) Printer() i18n.Printer { return s.session.printer() }
func (s *stream) EmptyTable()           { s.session.hadEmptyTable.Store(true) }
