package privacy

import (
	"bytes"
	"slices"

	"fengsui/analyze/cmdline"
	"fengsui/internal/strutil"
)

const (
	// maxLayers is how many disguises and encodings inside each other are undone. What lies deeper is hidden.
	maxLayers = 10
	// A text may be read workPerByte times, and minWork bytes more. What is left after that is hidden.
	workPerByte = 64
	minWork     = 1 << 20
	// maxGapBytes is the length of the longest mark within a secret, such as ' + ', that is hidden with it.
	maxGapBytes = 6
)

// layer is what a finder needs to read the disguised and encoded parts of a text. Each part is decoded, and read by an
// inner finder.
type layer struct {
	inner     *finder
	revealed  [2]revealedText
	variables []variable
}

// closeReading is the state that a finder shares with its inner finders.
type closeReading struct {
	work       int // bytes that may still be read
	scripts    []script
	scriptText []byte
}

// findConcealed adds the sensitive values that only a close reading of text shows.
func (f *finder) findConcealed(text []byte, found signs) {
	if found == 0 {
		return
	}
	if f.reading == nil {
		f.reading = &closeReading{work: f.maxWork}
	}
	if found&signRun != 0 {
		f.readRuns(text)
	}
	if found&signPercent != 0 {
		f.readPercentEncoding(text)
	}
	// The strings of JSON and XML are read one by one.
	isJSON := hasPrefix(text, `{"`) && hasAnySuffixFold(text, "}")
	isXML := hasPrefix(text, "<Event") && hasAnySuffixFold(text, "</Event>")
	if (isJSON || isXML) && f.depth < maxNesting && !f.isRevealed {
		return
	}
	if found&signWord != 0 {
		f.findSecretWords(text)
	}
	if f.isRevealed {
		return
	}
	if found&signReversed != 0 {
		f.readReversed(text)
	}
	if found&(signEscapes|signExpression|signPrinted) != 0 {
		f.readDisguised(text, found)
	}
}

// readInner returns the matches in a decoded text. ok is false if a limit forbids reading it.
func (f *finder) readInner(decoded []byte, isRevealed bool) (matches []match, ok bool) {
	f.reading.work -= len(decoded)
	if f.level == maxLayers || f.reading.work < 0 {
		return nil, false
	}
	if f.layer.inner == nil {
		f.layer.inner = &finder{level: f.level + 1, reading: f.reading}
	}
	inner := f.layer.inner
	inner.isRevealed = isRevealed
	inner.readsWrittenForms = f.readsWrittenForms
	matches = inner.findMatches(decoded)
	start := 0
	for _, end := range inner.valueEnds {
		f.addValue(inner.values[start:end])
		start = end
	}
	return matches, true
}

// readRevealed adds the matches in r at the places of text from which they came.
func (f *finder) readRevealed(text []byte, r *revealedText, isRevealed bool) {
	matches, ok := f.readInner(r.text, isRevealed)
	if !ok {
		f.addAtOrigins(text, r, match{kind: Credential, to: len(r.text)})
	}
	for _, m := range matches {
		if m.kind != None {
			f.addAtOrigins(text, r, m)
		}
	}
}

// addAtOrigins adds a match in r once for each part of text from which it was put together.
func (f *finder) addAtOrigins(text []byte, r *revealedText, m match) {
	for origins := r.origins[m.from:m.to]; len(origins) > 0; {
		part := origins[0]
		for origins = origins[1:]; len(origins) > 0; origins = origins[1:] {
			next := origins[0]
			if next.from > part.to+maxGapBytes || next.to < part.from {
				break
			}
			part = origin{min(part.from, next.from), max(part.to, next.to)}
		}
		m.from, m.to = int(part.from), int(part.to)
		if m.kind == Credential {
			f.addSecret(text, m.from, m.to)
		} else {
			f.matches = append(f.matches, m)
		}
	}
}

// readDisguised reads a command as its shell would.
func (f *finder) readDisguised(text []byte, found signs) {
	if f.reading.work < 0 {
		f.addSecret(text, 0, len(text))
		return
	}
	r, expanded := &f.layer.revealed[0], &f.layer.revealed[1]
	r.removeEscapes(text)
	f.layer.variables = expanded.expandVariables(r.text, f.layer.variables)
	expanded.rebase(r)
	r.removeEscapes(expanded.text) // the values may be joined in turn
	r.rebase(expanded)
	if !bytes.Equal(r.text, text) {
		f.readRevealed(text, r, true /* isRevealed */)
		found |= findSigns(r.text)
	}
	if found&signExpression != 0 {
		f.readEvaluated(text, r, cmdline.Reveal(string(r.text)))
	}
	if found&signPrinted != 0 {
		f.readEvaluated(text, r, cmdline.ParseShell(string(text)).Text)
	}
}

// readEvaluated hides the secrets that appear once the expressions in r are evaluated. Evaluation does not say where a
// secret came from. If it is not written out anywhere, all that evaluation has changed is hidden.
func (f *finder) readEvaluated(text []byte, r *revealedText, result string) {
	evaluated := []byte(result)
	prefix, suffix := measureCommonEnds(r.text, evaluated)
	if prefix == len(evaluated) {
		return
	}
	changed := match{kind: Credential, from: prefix, to: len(r.text) - suffix}
	if set := strutil.IndexFold(r.text[:prefix], "set "); set >= 0 { // cmd picks characters from such variables
		changed.from = set + len("set ")
	}
	matches, isLocated := f.readInner(evaluated, true /* isRevealed */)
	shift := len(r.text) - len(evaluated)
	for _, m := range matches {
		switch {
		case !f.isSecret(m):
		case m.to <= prefix:
			f.addAtOrigins(text, r, m)
		case m.from >= len(evaluated)-suffix:
			m.from, m.to = m.from+shift, m.to+shift
			f.addAtOrigins(text, r, m)
		default:
			f.reading.work -= len(r.text)
			if f.reading.work < 0 || m.kind != Credential || !f.addCopies(text, r, evaluated[m.from:m.to]) {
				changed.from, changed.to = min(changed.from, m.from), max(changed.to, m.to+shift)
				isLocated = false
			}
		}
	}
	if !isLocated {
		f.addAtOrigins(text, r, changed)
	}
}

// isSecret reports whether m is a secret, or a script that holds one.
func (f *finder) isSecret(m match) bool {
	return m.kind == Credential || m.kind == encodedScript && f.reading.scripts[m.script].hasSecret
}

// addCopies adds each occurrence of a secret in r, and reports whether there is one.
func (f *finder) addCopies(text []byte, r *revealedText, secret []byte) (isFound bool) {
	for end := 0; len(secret) >= minDistinctBytes; isFound = true {
		i := bytes.Index(r.text[end:], secret)
		if i < 0 {
			break
		}
		end += i + len(secret)
		f.addAtOrigins(text, r, match{kind: Credential, from: end - len(secret), to: end})
	}
	return isFound
}

// measureCommonEnds returns the lengths of the common prefix and suffix of two texts, which do not overlap.
func measureCommonEnds(a, b []byte) (prefix, suffix int) {
	shorter := min(len(a), len(b))
	for prefix < shorter && a[prefix] == b[prefix] {
		prefix++
	}
	for prefix+suffix < shorter && a[len(a)-1-suffix] == b[len(b)-1-suffix] {
		suffix++
	}
	return prefix, suffix
}

// readReversed reads a command that is written backwards.
func (f *finder) readReversed(text []byte) {
	r := &f.layer.revealed[0]
	r.reset()
	for i, c := range slices.Backward(text) {
		r.add(c, i, i+1)
	}
	f.readRevealed(text, r, true /* isRevealed */)
}

func endsParameter(c byte) bool { return isBlank(c) || c == '"' || c == '&' }

// readPercentEncoding reads the paths and parameters of URLs and forms, each by itself.
func (f *finder) readPercentEncoding(text []byte) {
	r := &f.layer.revealed[0]
	for from := 0; from < len(text); {
		to := skipWhile(text, from, func(c byte) bool { return !endsParameter(c) })
		r.reset()
		isValue := false
		for i := from; i < to; {
			c, size := text[i], 1
			if decoded, ok := decodeHexByte(text[:to], i+1); ok && c == '%' {
				c, size = decoded, len("%20")
			} else if c == '+' && isValue {
				c = ' '
			}
			isValue = isValue || text[i] == '='
			r.add(c, i, i+size)
			i += size
		}
		if !bytes.Equal(r.text, text[from:to]) {
			f.readRevealed(text, r, false /* isRevealed */)
		}
		from = to + 1
	}
}

// readRuns reads the long runs of letters and digits: tokens, and texts in hexadecimal or Base64.
func (f *finder) readRuns(text []byte) {
	for from := 0; from < len(text); {
		to := skipRun(text, from)
		if to-from >= minRunBytes {
			to = max(to, f.readRun(text, from, to))
		}
		from = to + 1
	}
}

// readRun returns the end of what it has read, or 0.
func (f *finder) readRun(text []byte, from, to int) int {
	if start, end := findToken(text, from, to); start < end {
		return f.addSecret(text, start, end)
	}
	if isHexText(text[from:to]) {
		r := &f.layer.revealed[0]
		r.reset()
		for i := skipHexPrefix(text[from:to]) + from; i+1 < to; i += 2 {
			c, _ := decodeHexByte(text, i)
			r.add(c, i, i+2)
		}
		f.readRevealed(text, r, false /* isRevealed */)
	} else if start := findBase64Start(text[from:to]); start >= 0 {
		f.readScript(text, from+start, to)
	}
	return 0
}

func skipHexPrefix(run []byte) int {
	if hasPrefix(run, "0x") {
		return len("0x")
	}
	return 0
}

// isHexText reports whether a run is a text in hexadecimal, which a digest is not.
func isHexText(run []byte) bool {
	isPrintable := func(c byte) bool { return c >= ' ' && c <= '~' }
	start := skipHexPrefix(run)
	for i := start; i < start+minRunBytes-1; i += 2 {
		if c, _ := decodeHexByte(run, i); !isPrintable(c) {
			return false
		}
	}
	return skipWhile(run, start, isHexDigit) == len(run)
}
