package notice

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/intel/threat"
)

// wrapMark stands for the end of a full line within a cell of a page.
const wrapMark = "\x04"

// maxCellLines limits the lines over which one value is joined.
const maxCellLines = 24

func isTokenByte(c byte) bool { return c > ' ' && c < utf8.RuneSelf }

func cutLastToken(text string) (before, token string) {
	start := len(text)
	for start > 0 && len(text)-start < valueBytesMax && isTokenByte(text[start-1]) {
		start--
	}
	return text[:start], text[start:]
}

// joinCellLines puts a cell on one line. Chinese goes on without a space, and so does a value that a line's end has cut.
func (r *renderer) joinCellLines(cell string) string {
	if !strings.ContainsAny(cell, "\n"+wrapMark) {
		return cell
	}
	cell = strings.NewReplacer("‑", "-", "‐", "-", "\r", "", " "+wrapMark, wrapMark).Replace(cell)
	var joined strings.Builder
	var last string // the line whose end may still go on
	for line := range strings.SplitSeq(cell, "\n") {
		line = strings.TrimSpace(r.joinWraps(line))
		if line == "" {
			continue
		}
		before, head := cutLastToken(last)
		tail := line[:countLeading(line, isTokenByte)]
		if mayBeCutByHand(head, tail) && !isListItem(line) {
			last = before + r.cutValues(head+tail) + line[len(tail):]
			continue
		}
		joined.WriteString(last)
		if head != "" && tail != "" {
			joined.WriteByte(' ')
		}
		last = line
	}
	return joined.String() + last
}

// mayBeCutByHand reports whether two lines make one value, although the first need not have ended there.
func mayBeCutByHand(head, tail string) bool {
	if head == "" || tail == "" || isKnownWord(head) || isKnownWord(tail) || strings.Contains(head, "/") {
		return false
	}
	isDigest := isHex(head + tail)
	_, isOne := rateTokens([]string{head, tail})
	_, isHeadValue := rateTokens([]string{head})
	_, isTailValue := rateTokens([]string{tail})
	return isOne && (!isHeadValue || !isTailValue) && (isDigest || !hasCapital(head+tail))
}

// joinWraps resolves each chain of words that only the ends of full lines separate.
func (r *renderer) joinWraps(line string) string {
	var joined strings.Builder
	var chain []string
	for piece := range strings.SplitSeq(line, wrapMark) {
		if piece == "" {
			continue
		}
		if length := countLeading(piece, isTokenByte); len(chain) > 0 && length > 0 {
			chain, piece = append(chain, piece[:length]), piece[length:]
		}
		if piece == "" && len(chain) < maxCellLines {
			continue
		}
		joined.WriteString(r.joinTokens(chain))
		before, token := cutLastToken(piece)
		joined.WriteString(before)
		chain = nil
		if token != "" {
			chain = []string{token}
		}
	}
	return joined.String() + r.joinTokens(chain)
}

// These are the costs of reading some words as a digest, and as no value.
const digestCost, wordCost = 1, 2

// rateTokens reports whether some words, joined, have a value that runs through all of them. The lower the cost, the
// likelier that is the right reading. A SHA-256 costs less than the two MD5s that its halves look like.
func rateTokens(tokens []string) (cost int, isValue bool) {
	_, values := findWrittenValues(strings.Join(tokens, ""))
	values = slices.DeleteFunc(values, func(v value) bool { return v.fault != "" })
	if len(values) == 0 {
		return wordCost, false
	}
	for i := 1; i < len(tokens); i++ {
		prefix, _ := findWrittenValues(strings.Join(tokens[:i], ""))
		spans := func(v value) bool { return v.start < len(prefix) && len(prefix) < v.end }
		// A line may also end at the comma between two values.
		isBetween := strings.ContainsAny(prefix[max(0, len(prefix)-1):]+tokens[i][:1], ",;")
		if !slices.ContainsFunc(values, spans) && !isBetween || urlScheme.MatchString(tokens[i]) && values[0].Kind == threat.URL {
			return 0, false
		}
	}
	if values[0].isDigest() {
		return digestCost, true
	}
	return 0, true
}

// joinTokens finds the cheapest way to join a chain of words into values. If two ways are as cheap, it is unclear.
func (r *renderer) joinTokens(tokens []string) string {
	type reading struct {
		cost   int
		text   string
		isTied bool
	}
	best := []reading{{}}
	for end := 1; end <= len(tokens); end++ {
		found := reading{cost: math.MaxInt}
		for start := range end {
			cost, isValue := rateTokens(tokens[start:end])
			if !isValue && end-start > 1 {
				continue
			}
			next := best[start]
			next.cost += cost
			if end < len(tokens) && strings.HasSuffix(tokens[end-1], "-") { // No value ends in a hyphen.
				next.cost += wordCost
			}
			next.text = strings.TrimSpace(next.text + " " + strings.Join(tokens[start:end], ""))
			if next.cost < found.cost {
				found = next
			} else if next.cost == found.cost && !hasSameValues(next.text, found.text) {
				found.isTied = true
			}
		}
		best = append(best, found)
	}
	found := best[len(tokens)]
	if found.isTied {
		r.withhold(strings.Join(tokens, " "), Unclear)
		return r.cutValues(found.text)
	}
	return found.text
}

func hasSameValues(a, b string) bool {
	_, inA := findWrittenValues(a)
	_, inB := findWrittenValues(b)
	return slices.EqualFunc(inA, inB, func(x, y value) bool { return x.Observable == y.Observable })
}
