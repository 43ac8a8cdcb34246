package rule

import (
	"strings"
)

// ruleBytesMax is the longest logical line that is read. A logical line holds one rule, and consists of one or more
// lines of the file. A backslash at the end of a line joins it to the next. Suricata's own limit is 8192, and
// real-world rules stay below 6000.
const ruleBytesMax = 64 << 10

// optionsMax bounds the options of one rule.
const optionsMax = 1024

// Read calls onRule for every rule in text and onProblem for every line that is not a valid rule, in line order.
func Read(file, text string, onRule func(*Rule), onProblem func(*Problem)) {
	r := &reader{file: file, remaining: text}
	for r.next() {
		parsed, bad := r.parse()
		if bad != nil {
			onProblem(bad)
			continue
		}
		onRule(parsed)
	}
}

// piece records where one line of the file begins within the logical line, so that offsets can be mapped back to the
// file.
type piece struct {
	offset int // offset in the logical line
	line   int
	column int
}

type reader struct {
	file        string
	remaining   string
	line        int // lines consumed
	logicalLine string
	pieces      []piece
}

// next gathers one logical line that is neither empty nor a comment.
func (r *reader) next() bool {
	for r.remaining != "" {
		r.pieces = r.pieces[:0]
		var joined strings.Builder
		for {
			var line string
			line, r.remaining, _ = strings.Cut(r.remaining, "\n")
			line = strings.TrimPrefix(line, "\ufeff") // also in the middle, where files were concatenated
			r.line++
			r.pieces = append(r.pieces, piece{offset: joined.Len(), line: r.line, column: 1})
			line = strings.TrimRight(line, " \t\r\f\v")
			isComment := joined.Len() == 0 && strings.HasPrefix(strings.TrimLeft(line, " \t"), "#")
			// A trailing backslash has no effect in a comment, at the end of the text, or in an overlong rule.
			isContinued := !isComment && strings.HasSuffix(line, `\`) && r.remaining != "" &&
				joined.Len() < ruleBytesMax
			if !isContinued {
				joined.WriteString(line)
				break
			}
			joined.WriteString(strings.TrimSuffix(line, `\`))
		}
		r.logicalLine = joined.String()
		trimmed := strings.TrimLeft(r.logicalLine, " \t")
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
		if p := r.pieces[i]; at >= p.offset {
			return Pos{File: r.file, Line: p.line, Column: p.column + at - p.offset}
		}
	}
	return Pos{File: r.file, Line: r.line, Column: 1}
}

func (r *reader) problemAt(at int, keyword, reason string) *Problem {
	return &Problem{Pos: r.pos(at), SID: guessSID(r.logicalLine), Keyword: keyword, Reason: reason}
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
	if len(r.logicalLine) > ruleBytesMax {
		return nil, r.problemAt(0, "", "rule is longer than 65536 bytes")
	}
	parsed := &Rule{Text: r.logicalLine}
	// The header has seven words: action, protocol, source, source ports, direction, destination and destination ports.
	var words [7]Word
	at := 0
	for i := range words {
		start, end, ok := headerWord(r.logicalLine, at)
		if !ok {
			return nil, r.problemAt(start,
				"", "header is incomplete: want action, protocol, source, ports, direction, destination, ports")
		}
		words[i] = Word{Text: r.logicalLine[start:end], Pos: r.pos(start)}
		at = end
	}
	parsed.Pos = words[0].Pos
	parsed.Action = words[0]
	parsed.Action.Text = strings.ToLower(parsed.Action.Text)
	parsed.Proto = words[1]
	parsed.Proto.Text = strings.ToLower(parsed.Proto.Text)
	parsed.Src = words[2]
	parsed.SrcPorts = words[3]
	parsed.Dst = words[5]
	parsed.DstPorts = words[6]
	switch words[4].Text {
	case "->":
		parsed.Direction = OneWay
	case "<>":
		parsed.Direction = BothWays
	case "=>":
		parsed.Direction = BothInTransaction
	default:
		return nil, &Problem{
			Pos:    words[4].Pos,
			SID:    guessSID(r.logicalLine),
			Reason: "direction is " + words[4].Text + ", want ->, <> or =>",
		}
	}
	opening := skipBlanks(r.logicalLine, at)
	if opening == len(r.logicalLine) || r.logicalLine[opening] != '(' {
		return nil, r.problemAt(opening, "", "options must start with (")
	}
	closing := strings.LastIndexByte(r.logicalLine, ')')
	if closing < opening || strings.TrimSpace(r.logicalLine[closing+1:]) != "" {
		return nil, r.problemAt(len(r.logicalLine), "", "options must end with )")
	}
	if problem := r.parseOptions(parsed, opening+1, closing); problem != nil {
		return nil, problem
	}
	return parsed, nil
}

// headerWord finds the next word of the header, from offset at. Blanks inside brackets belong to the word, and an
// opening parenthesis ends it. ok is false if the word is empty, or if it reaches the end of s, because the options
// must still follow.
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

func (r *reader) parseOptions(out *Rule, at, end int) *Problem {
	for {
		at = skipBlanks(r.logicalLine, at)
		if at >= end {
			return nil
		}
		if len(out.Options) == optionsMax {
			return r.problemAt(at, "", "rule has more than 1024 options")
		}
		semicolon := optionEnd(r.logicalLine[:end], at)
		if semicolon < 0 {
			return r.problemAt(at, "", "option has no ; at its end")
		}
		option, problem := r.parseOption(at, semicolon)
		if problem != nil {
			return problem
		}
		out.Options = append(out.Options, option)
		at = semicolon + 1
	}
}

// optionEnd returns the index of the semicolon that ends the option starting at s[at], or -1. A semicolon after a
// backslash is part of the option.
func optionEnd(s string, at int) int {
	for i := at; i < len(s); i++ {
		if s[i] == ';' && (i == at || s[i-1] != '\\') {
			return i
		}
	}
	return -1
}

func (r *reader) parseOption(at, semicolon int) (Option, *Problem) {
	raw := r.logicalLine[at:semicolon]
	name, value, hasValue := strings.Cut(raw, ":")
	option := Option{
		Name:     strings.ToLower(strings.TrimSpace(name)),
		HasValue: hasValue,
		Pos:      r.pos(at),
		ValuePos: r.pos(at),
	}
	if option.Name == "" {
		return option, r.problemAt(at, "", "option without a name")
	}
	for i := 0; i < len(option.Name); i++ {
		if !isNameByte(option.Name[i]) {
			return option, r.problemAt(at+i, option.Name, "option name has a character that no keyword has")
		}
	}
	if hasValue {
		start := at + len(name) + 1
		start = skipBlanks(r.logicalLine, start)
		option.Value = strings.TrimSpace(value)
		option.ValuePos = r.pos(start)
	}
	return option, nil
}

func isNameByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-' || c == '.'
}
