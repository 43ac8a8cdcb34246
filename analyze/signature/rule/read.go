package rule

import (
	"strings"
)

// ruleBytesMax is the longest logical line that is read. Suricata's own limit is 8192, and real-world rules stay below
// 6000.
const ruleBytesMax = 64 << 10

// optionsMax bounds the options of one rule.
const optionsMax = 1024

// Read calls onRule for every rule in text and onProblem for every line that is not a valid rule, in line order.
func Read(file, text string, onRule func(*Rule), onProblem func(*Problem)) {
	r := &reader{file: file, text: text}
	for r.next() {
		parsed, bad := r.parse()
		if bad != nil {
			onProblem(bad)
			continue
		}
		onRule(parsed)
	}
}

// piece records the file position of a part of the logical line.
type piece struct {
	at     int // offset in the logical line
	line   int
	column int
}

type reader struct {
	file   string
	text   string
	line   int // lines consumed
	joined string
	pieces []piece
}

// next gathers one logical line that is neither empty nor a comment.
func (r *reader) next() bool {
	for r.text != "" {
		r.pieces = r.pieces[:0]
		var joined strings.Builder
		for {
			var line string
			line, r.text, _ = strings.Cut(r.text, "\n")
			line = strings.TrimPrefix(line, "\ufeff") // also in the middle, where files were concatenated
			r.line++
			r.pieces = append(r.pieces, piece{at: joined.Len(), line: r.line, column: 1})
			line = strings.TrimRight(line, " \t\r\f\v")
			comment := joined.Len() == 0 && strings.HasPrefix(strings.TrimLeft(line, " \t"), "#")
			// A trailing backslash has no effect in a comment, at the end of the text, or in an overlong rule.
			isContinued := !comment && strings.HasSuffix(line, `\`) && r.text != "" && joined.Len() < ruleBytesMax
			if !isContinued {
				joined.WriteString(line)
				break
			}
			joined.WriteString(strings.TrimSuffix(line, `\`))
		}
		r.joined = joined.String()
		trimmed := strings.TrimLeft(r.joined, " \t")
		if trimmed == "" || trimmed[0] == '#' || trimmed[0] == ';' {
			continue
		}
		return true
	}
	return false
}

// pos maps an offset of the logical line to the file.
func (r *reader) pos(at int) Pos {
	for i := len(r.pieces) - 1; i >= 0; i-- {
		if p := r.pieces[i]; at >= p.at {
			return Pos{File: r.file, Line: p.line, Column: p.column + at - p.at}
		}
	}
	return Pos{File: r.file, Line: r.line, Column: 1}
}

func (r *reader) problem(at int, keyword, reason string) *Problem {
	return &Problem{Pos: r.pos(at), SID: guessSID(r.joined), Keyword: keyword, Reason: reason}
}

// guessSID finds the sid in a line too broken to parse, so that a refusal can still name the rule.
func guessSID(s string) string {
	i := strings.LastIndex(s, "sid:")
	if i < 0 {
		return ""
	}
	s = strings.TrimLeft(s[i+len("sid:"):], " ")
	n := 0
	for n < len(s) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return s[:n]
}

func (r *reader) parse() (*Rule, *Problem) {
	if len(r.joined) > ruleBytesMax {
		return nil, r.problem(0, "", "rule is longer than 65536 bytes")
	}
	out := &Rule{Text: r.joined}
	var words [7]Word
	at := 0
	for i := range words {
		start, end, ok := headerWord(r.joined, at)
		if !ok {
			return nil, r.problem(start,
				"", "header is incomplete: want action, protocol, source, ports, direction, destination, ports")
		}
		words[i] = Word{Text: r.joined[start:end], Pos: r.pos(start)}
		at = end
	}
	out.Pos = words[0].Pos
	out.Action = words[0]
	out.Action.Text = strings.ToLower(out.Action.Text)
	out.Proto = words[1]
	out.Proto.Text = strings.ToLower(out.Proto.Text)
	out.Src = words[2]
	out.SrcPorts = words[3]
	out.Dst = words[5]
	out.DstPorts = words[6]
	switch words[4].Text {
	case "->":
		out.Direction = OneWay
	case "<>":
		out.Direction = BothWays
	case "=>":
		out.Direction = BothInTransaction
	default:
		return nil, &Problem{
			Pos:    words[4].Pos,
			SID:    guessSID(r.joined),
			Reason: "direction is " + words[4].Text + ", want ->, <> or =>",
		}
	}
	open := skipBlanks(r.joined, at)
	if open == len(r.joined) || r.joined[open] != '(' {
		return nil, r.problem(open, "", "options must start with (")
	}
	closing := strings.LastIndexByte(r.joined, ')')
	if closing < open || strings.TrimSpace(r.joined[closing+1:]) != "" {
		return nil, r.problem(len(r.joined), "", "options must end with )")
	}
	if problem := r.options(out, open+1, closing); problem != nil {
		return nil, problem
	}
	return out, nil
}

// headerWord finds the next word. Blanks inside brackets belong to the word, and an opening parenthesis ends it.
func headerWord(s string, at int) (start, end int, ok bool) {
	start = skipBlanks(s, at)
	depth := 0
	for end = start; end < len(s); end++ {
		switch c := s[end]; {
		case c == '[':
			depth++
		case c == ']':
			depth--
		case (c == ' ' || c == '\t') && depth <= 0:
			return start, end, true
		case c == '(' && depth <= 0:
			return start, end, end > start
		}
	}
	return start, end, false
}

func skipBlanks(s string, at int) int {
	for at < len(s) && (s[at] == ' ' || s[at] == '\t') {
		at++
	}
	return at
}

func (r *reader) options(out *Rule, at, end int) *Problem {
	for {
		at = skipBlanks(r.joined, at)
		if at >= end {
			return nil
		}
		if len(out.Options) == optionsMax {
			return r.problem(at, "", "rule has more than 1024 options")
		}
		stop := optionEnd(r.joined[:end], at)
		if stop < 0 {
			return r.problem(at, "", "option has no ; at its end")
		}
		option, problem := r.option(at, stop)
		if problem != nil {
			return problem
		}
		out.Options = append(out.Options, option)
		at = stop + 1
	}
}

// optionEnd returns the index of the semicolon that ends the option starting at s[at], or -1.
func optionEnd(s string, at int) int {
	for i := at; i < len(s); i++ {
		if s[i] == ';' && (i == at || s[i-1] != '\\') {
			return i
		}
	}
	return -1
}

func (r *reader) option(at, stop int) (Option, *Problem) {
	raw := r.joined[at:stop]
	name, value, has := strings.Cut(raw, ":")
	option := Option{Name: strings.ToLower(strings.TrimSpace(name)), HasValue: has, Pos: r.pos(at), ValuePos: r.pos(at)}
	if option.Name == "" {
		return option, r.problem(at, "", "option without a name")
	}
	for i := 0; i < len(option.Name); i++ {
		if !isNameByte(option.Name[i]) {
			return option, r.problem(at+i, option.Name, "option name has a character that no keyword has")
		}
	}
	if has {
		start := at + len(name) + 1
		start = skipBlanks(r.joined, start)
		option.Value = strings.TrimSpace(value)
		option.ValuePos = r.pos(start)
	}
	return option, nil
}

func isNameByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-' || c == '.'
}
