package redis

import (
	"bytes"
	"strconv"
)

// Limits on how much of a message is retained. The excess is dropped. A word is one string of a message, such as a
// command's name or one of its arguments.
const (
	wordCountMax = 32  // words per message
	wordBytesMax = 512 // bytes per word
)

// Limits beyond which the input counts as a protocol error.
const (
	depthMax    = 16       // nesting levels of aggregates
	lineMax     = 64 << 10 // bytes of a line whose end has not arrived
	elementsMax = 1 << 30  // declared element count of an aggregate
	bulkMax     = 1 << 30  // declared length of a bulk string
	inlineMax   = 4 << 10  // bytes of an inline command
)

// message is the retained part of a command or reply in the Redis protocol (RESP). kind is the type byte of the
// outermost value, or 0 for an inline command, which has no type byte. words holds the message's strings, with any
// nesting flattened. null is set if the outermost value is null.
type message struct {
	kind      byte
	words     [][]byte
	count     int64  // elements of the outermost aggregate
	truncated bool   // words or bytes were dropped
	line      []byte // the content of a simple string, error or number
	null      bool
}

// decoder incrementally decodes the messages of one direction. An aggregate is a value that contains other values, such
// as an array. An attribute is a map of metadata that precedes a value, and is not itself an element of the enclosing
// aggregate.
type decoder struct {
	inline        bool    // treat lines without a type byte as commands
	remaining     []int64 // elements still expected, by nesting level
	bulkRemaining int64   // unread bytes of the current bulk string, including CRLF
	word          []byte  // the retained part of the current bulk string
	wordTruncated bool
	current       message
	inMessage     bool
	attrDepth     int // 1-based nesting level of the open attribute; 0 if there is none
}

// next decodes bytes from b, and returns the number consumed in n. It leaves an incomplete line unconsumed. done
// reports whether d.current is complete. ok is false on a protocol error.
func (d *decoder) next(b []byte) (n int, done, ok bool) {
	for n < len(b) {
		if d.bulkRemaining > 0 {
			chunkBytes := min(d.bulkRemaining, int64(len(b)-n))
			d.consumeBulk(b[n : n+int(chunkBytes)])
			n += int(chunkBytes)
			if d.bulkRemaining > 0 {
				return n, false, true
			}
			d.addWord(d.word, d.wordTruncated)
			if d.finishElement() {
				return n, true, true
			}
			continue
		}
		end := bytes.IndexByte(b[n:], '\n')
		if end < 0 {
			return n, false, len(b)-n <= lineMax
		}
		line := bytes.TrimSuffix(b[n:n+end], []byte{'\r'})
		n += end + 1
		complete, valid := d.parseLine(line)
		if !valid {
			return n, false, false
		}
		if complete {
			return n, true, true
		}
	}
	return n, false, true
}

// consumeBulk consumes bytes of the current bulk string and retains them in d.word, up to wordBytesMax. The string's
// last two bytes are its CRLF, which is not retained.
func (d *decoder) consumeBulk(b []byte) {
	contentRemaining := max(0, d.bulkRemaining-2)
	content := b[:min(int64(len(b)), contentRemaining)]
	d.bulkRemaining -= int64(len(b))
	if free := wordBytesMax - len(d.word); len(content) > free {
		content = content[:free]
		d.wordTruncated = true
	}
	d.word = append(d.word, content...)
}

func (d *decoder) addWord(word []byte, truncated bool) {
	if len(d.current.words) >= wordCountMax {
		d.current.truncated = true
		return
	}
	d.current.truncated = d.current.truncated || truncated
	d.current.words = append(d.current.words, append([]byte{}, word...))
}

// parseLine parses a line that starts a value. complete reports whether it completes the message. The first byte
// selects one of three groups of types: single-line values, bulk strings with a length, and aggregates with an element
// count.
func (d *decoder) parseLine(line []byte) (complete, ok bool) {
	// Skip a blank line between commands.
	if !d.inMessage && len(line) == 0 && d.inline {
		return false, true
	}
	if len(line) == 0 {
		return false, false
	}
	kind, rest := line[0], line[1:]
	if !d.inMessage {
		d.inMessage = true
		d.current = message{kind: kind}
	}
	isOutermost := len(d.remaining) == 0
	switch kind {
	case '+', '-', ':', ',', '#', '(', '_': // simple string, error, integer, double, boolean, big number, null
		if isOutermost {
			d.current.kind = kind
			d.current.line = append([]byte(nil), rest[:min(len(rest), wordBytesMax)]...)
			d.current.null = kind == '_'
		} else {
			d.addWord(rest[:min(len(rest), wordBytesMax)], len(rest) > wordBytesMax)
		}
		return d.finishElement(), true
	case '$', '!', '=': // bulk string, bulk error, verbatim string
		n, err := strconv.ParseInt(string(rest), 10, 64)
		if err != nil || n < -1 || n > bulkMax {
			return false, false
		}
		if isOutermost {
			d.current.kind = kind
		}
		if n < 0 { // the length -1 means null
			if isOutermost {
				d.current.null = true
			}
			return d.finishElement(), true
		}
		d.bulkRemaining = n + 2
		d.word = d.word[:0]
		d.wordTruncated = false
		return false, true
	case '*', '~', '>', '%', '|':
		return d.beginAggregate(kind, rest)
	}
	// Any other line is an inline command, whose words are separated by white space.
	if d.inline && isOutermost && len(line) <= inlineMax {
		d.current.kind = 0
		for _, w := range bytes.Fields(line) {
			d.addWord(w[:min(len(w), wordBytesMax)], len(w) > wordBytesMax)
		}
		d.inMessage = false
		return true, len(d.current.words) > 0
	}
	return false, false
}

// beginAggregate starts an array ('*'), set ('~'), push ('>'), map ('%') or attribute ('|'). countText is its declared
// number of elements, or -1 for null. Maps and attributes declare their number of key-value pairs. The results are
// those of parseLine.
func (d *decoder) beginAggregate(kind byte, countText []byte) (complete, ok bool) {
	n, err := strconv.ParseInt(string(countText), 10, 64)
	if err != nil || n < -1 || n > elementsMax || len(d.remaining) >= depthMax {
		return false, false
	}
	if len(d.remaining) == 0 && kind != '|' {
		d.current.kind = kind
		d.current.count = max(n, 0)
		d.current.null = n < 0
	}
	if kind == '%' || kind == '|' {
		n *= 2
	}
	if kind == '|' && n > 0 {
		if d.attrDepth == 0 {
			d.attrDepth = len(d.remaining) + 1
		}
		d.remaining = append(d.remaining, n)
		return false, true
	}
	if n <= 0 {
		return d.finishElement(), true
	}
	d.remaining = append(d.remaining, n)
	return false, true
}

// finishElement counts a finished value as an element of the innermost open aggregate. An aggregate that thus becomes
// complete counts in turn as an element of its parent. finishElement reports whether the whole message is complete.
func (d *decoder) finishElement() bool {
	for len(d.remaining) > 0 {
		top := len(d.remaining) - 1
		d.remaining[top]--
		if d.remaining[top] > 0 {
			return false
		}
		d.remaining = d.remaining[:top]
		if d.attrDepth == top+1 { // an attribute has ended; the value that it annotates is still to come
			d.attrDepth = 0
			return false
		}
	}
	d.inMessage = false
	return true
}

func (d *decoder) reset() { *d = decoder{inline: d.inline} }
