package signature

import (
	"crypto/md5"  //nolint:gosec // rules compare published digests; nothing is protected by them
	"crypto/sha1" //nolint:gosec // as above
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/number"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/internal/strutil"
)

func fileKeywords() map[string]keyword {
	return map[string]keyword{
		"filename":  {value: valueNeeded, parse: optFileText("file.name", "", false /* atEnd */)},
		"fileext":   {value: valueNeeded, parse: optFileText("file.name", ".", true /* atEnd */)},
		"filemagic": {value: valueNeeded, parse: optFileText("file.magic", "", false /* atEnd */)},
		"filesize":  {value: valueNeeded, parse: optFileSize},
		"filemd5":   {value: valueNeeded, parse: optFileDigest("md5", func(b []byte) []byte { h := md5.Sum(b); return h[:] })},   //nolint:gosec // see import
		"filesha1":  {value: valueNeeded, parse: optFileDigest("sha1", func(b []byte) []byte { h := sha1.Sum(b); return h[:] })}, //nolint:gosec // see import
		"filesha256": {
			value: valueNeeded,
			parse: optFileDigest("sha256", func(b []byte) []byte { h := sha256.Sum256(b); return h[:] }),
		},
		"filestore": {value: valueOptional, parse: optFileStore},
	}
}

// optFileText returns the parser for filename:[!]"text", fileext:[!]"text" or filemagic:[!]"text". Each becomes a
// case-insensitive content match for prefix+text in the buffer bufferName. With atEnd, the match must be at the end of
// the buffer; fileext uses that with the prefix ".".
func optFileText(bufferName, prefix string, atEnd bool) func(*builder, rule.Option) error {
	return func(b *builder, o rule.Option) error {
		text, negated := strings.CutPrefix(o.Value, "!")
		text = rule.Text(text)
		if text == "" {
			return errorAt(0, "text is empty")
		}
		// Plain makes a constant operand, as opposed to a variable. Zero leaves the position of the match unrestricted.
		zero := inspect.Plain(0)
		c := &inspect.Content{
			Pattern:  strutil.AppendLower(nil, []byte(prefix+text)),
			NoCase:   true,
			Negated:  negated,
			EndsWith: atEnd,
			Offset:   zero,
			Depth:    zero,
			Distance: zero,
			Within:   zero,
		}
		// Add the match to the buffer's keywords, without making that buffer the current sticky buffer.
		l := b.listOf(findBuffer(bufferName))
		l.steps = append(l.steps, c)
		return nil
	}
}

// addFileCheck adds a condition that one of the files of a transaction must meet, on every protocol that carries files.
func (b *builder) addFileCheck(name string, dirs dirSet, test func(f *file.File) bool) {
	c := txCheck{name: name}
	// A View is a transaction as seen from one direction.
	anyFile := func(v *field.View) bool {
		for _, f := range field.FilesOf(v) {
			if test(f) {
				return true
			}
		}
		return false
	}
	// Add the test for each protocol that carries files in one of dirs. The test may become true only as more data
	// arrives, so mayMatchLater has it evaluated repeatedly.
	fieldCatalog().files.each(func(app flow.App) {
		if in := dirSet(fieldCatalog().fileDirs[app]) & dirs; in != 0 {
			c.apps |= appBit(app)
			c.tests = append(c.tests, appTest{app: app, dirs: in, mayMatchLater: true, test: anyFile})
		}
	})
	// b.out is the compiled rule, and txChecks are its conditions on a transaction.
	b.out.txChecks = append(b.out.txChecks, c)
}

// optFileSize reads filesize:[to_server,|to_client,]condition. An incomplete file may still grow, so it can match only
// a condition that is a lower bound, such as >100.
func optFileSize(b *builder, o rule.Option) error {
	dirs, value := bothDirs, o.Value
	if side, rest, ok := strings.Cut(value, ","); ok {
		if only := map[string]dirSet{"to_server": toServer, "to_client": toClient}[strings.TrimSpace(side)]; only != 0 {
			dirs = only
			value = strings.TrimSpace(rest)
		}
	}
	cond, err := number.Parse(value, 1<<62)
	if err != nil {
		return err
	}
	b.addFileCheck(o.Name, dirs, func(f *file.File) bool {
		return (f.State == file.Closed || cond.IsLowerBound()) && cond.Match(f.Size)
	})
	return nil
}

// optFileDigest returns the parser for filemd5:[!]list, or for its SHA-1 or SHA-256 counterpart. list names a text file
// with one hexadecimal digest per line. A transferred file of which bytes are missing has no digest, and never matches.
func optFileDigest(algorithm string, sum func([]byte) []byte) func(*builder, rule.Option) error {
	size := len(sum(nil))
	return func(b *builder, o rule.Option) error {
		name, negated := strings.CutPrefix(o.Value, "!")
		if b.c.opt.ReadFile == nil {
			return errorAt(0, "files named in rules cannot be read here")
		}
		// b.c.opt holds the compiler's options, and b.out.File names the rule file that refers to the list.
		text, err := b.c.opt.ReadFile(b.out.File, strings.TrimSpace(rule.Unquote(name)))
		if err != nil {
			return fmt.Errorf("load %s: %w", name, err)
		}
		digests := map[string]bool{}
		for i, line := range strings.Split(string(text), "\n") {
			word, _, _ := strings.Cut(strings.TrimSpace(line), " ")
			if word == "" || word[0] == '#' {
				continue
			}
			raw, err := hex.DecodeString(word)
			if err != nil || len(raw) != size {
				return fmt.Errorf("load %s: line %d: %q is not %d hexadecimal digits", name, i+1, word, 2*size)
			}
			digests[string(raw)] = true
		}
		b.addFileCheck(o.Name, bothDirs, func(f *file.File) bool {
			if f.State != file.Closed {
				return false
			}
			digest := f.Sum(algorithm)
			// If the digest was not computed while the file was streaming, compute it from Data. That requires Data to
			// hold the whole file, in which case Cut is false.
			if digest == nil && !f.Cut() {
				digest = sum(f.Data)
			}
			if digest == nil {
				return false
			}
			isListed := digests[string(digest)]
			return isListed != negated
		})
		return nil
	}
}

// optFileStore reads filestore[:direction[,scope]], which marks the files of a matching transaction for storage. The
// rule matches only if there is a file. The scope is validated, but has no effect.
func optFileStore(b *builder, o rule.Option) error {
	var dirs dirSet
	scope := ""
	if o.HasValue {
		parts := splitCommas(o.Value)
		switch parts[0] {
		case "request", "to_server":
			dirs = toServer
		case "response", "to_client":
			dirs = toClient
		case "both":
			dirs = bothDirs
		default:
			return errorAt(0, "direction %q is not request, response or both", parts[0])
		}
		if len(parts) > 1 {
			scope = parts[1]
		}
		switch scope {
		case "", "file", "tx", "ssn", "flow":
		default:
			return errorAt(len(parts[0])+1, "scope %q is not file, tx, ssn or flow", scope)
		}
	}
	b.addFileCheck(o.Name, bothDirs, func(*file.File) bool { return true })
	// txEffects are run on a transaction that the rule has matched.
	b.out.txEffects = append(b.out.txEffects, func(v *field.View) {
		view := *v
		noDirectionGiven := dirs == 0
		for dir := range flow.Direction(2) {
			// Without a direction, only the files of the side that matched (v.Dir) are stored.
			if (noDirectionGiven && dir == v.Dir) || dirs.has(dir) {
				view.Dir = dir
				for _, f := range field.FilesOf(&view) {
					f.Store = true
				}
			}
		}
	})
	return nil
}
