package privacy

import (
	"encoding/base32"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/gmcrypto"
)

// What is sealed reads <sealed_…>: one word for a search, and found again in any text.
const (
	opening = "<sealed_"
	closing = ">"
)

// letters are those of RFC 4648, small: a search that ignores case finds them too.
func letters() *base32.Encoding {
	return base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
}

// Seals change values so that equal ones stay equal.
type Seals struct {
	sealer *gmcrypto.Sealer
	kinds  [kinds]bool
	text   *base32.Encoding
	noRaw  bool // see WithoutRaw
}

// NewSeals returns seals under a site's data key, for the kinds that are to be sealed.
func NewSeals(s *gmcrypto.Sealer, which []Kind) *Seals {
	out := &Seals{sealer: s, text: letters()}
	for _, k := range which {
		out.kinds[k] = true
	}
	return out
}

// Sealed tells whether the store has a field sealed as a whole.
func (s *Seals) Sealed(n event.Name) bool { return s.kinds[kindOf(n)] }

// The first byte in a seal says who may have what follows. So a password is neither opened nor guessed as if it were a name, wherever it stands.
const (
	forPeople byte = iota
	forRaw
)

func sortOf(k Kind) byte {
	if k.raw() {
		return forRaw
	}
	return forPeople
}

// by returns how each kind is sealed by one of the site's keys, 0 being the newest.
func (s *Seals) by(number int) func(Kind) Way {
	return func(k Kind) Way {
		return func(dst, value []byte) []byte {
			sealed := append([]byte{sortOf(k)}, value...)
			if number == 0 {
				sealed = s.sealer.SealDeterministic(nil, sealed)
			} else {
				sealed = s.sealer.SealDeterministicWithKey(number, nil, sealed)
			}
			return append(s.text.AppendEncode(append(dst, opening...), sealed), closing...)
		}
	}
}

// ways seals every kind that is sealed.
func (s *Seals) ways(seal func(Kind) Way) *Ways {
	w := &Ways{any: true, forged: seal(None)}
	for k, sealed := range s.kinds {
		if sealed {
			w.kinds[k] = seal(Kind(k))
		}
	}
	return w
}

// Quote seals what a text holds by its form, so that it can be kept where others may read it.
func (s *Seals) Quote(text []byte) []byte { return NewMasker(s.ways(s.by(0))).Text(nil, 0, text) }

// Limits of what a Sealing remembers: an office has some thousand names.
const (
	heldMax     = 4096
	heldByteMax = 64
)

// Sealing seals events for the store. It belongs to one goroutine.
type Sealing struct {
	*Masker
	seals *Seals
	held  [forRaw + 1]map[string][]byte
	keys  int // the ring had when they were made
}

// Sealing returns one more.
func (s *Seals) Sealing() *Sealing {
	out := &Sealing{seals: s, held: [...]map[string][]byte{{}, {}}}
	out.Masker = NewMasker(s.ways(out.remembering))
	return out
}

// remembering seals short values once: the same few thousand come again and again.
func (s *Sealing) remembering(k Kind) Way {
	seal, held := s.seals.by(0)(k), s.held[sortOf(k)]
	return func(dst, value []byte) []byte {
		if done, ok := held[string(value)]; ok {
			return append(dst, done...)
		}
		at := len(dst)
		dst = seal(dst, value)
		if len(value) <= heldByteMax {
			if len(held) >= heldMax {
				clear(held)
			}
			held[string(value)] = slices.Clone(dst[at:])
		}
		return dst
	}
}

// Start looks at an event whose texts come next.
func (s *Sealing) Start(e *event.Event) {
	if keys := s.seals.sealer.Keys(); keys != s.keys {
		s.keys = keys
		for _, held := range s.held {
			clear(held)
		}
	}
	s.Masker.Start(e)
}

// WithoutRaw returns the seals as they open for somebody who may not see raw data: passwords and excerpts come out hidden.
func (s *Seals) WithoutRaw() *Seals {
	out := *s
	out.noRaw = true
	return &out
}

// Open gives back what a text of the store said before. What only looks sealed, or was sealed by another site, stays.
func (s *Seals) Open(text string) string {
	at := strings.Index(text, opening)
	if at < 0 {
		return text
	}
	var out strings.Builder
	for at >= 0 {
		out.WriteString(text[:at])
		text = text[at:]
		end := strings.Index(text, closing)
		if end < 0 {
			break
		}
		sealed, err := s.text.DecodeString(text[len(opening):end])
		var value []byte
		if err == nil {
			value, err = s.sealer.OpenDeterministic(nil, sealed)
		}
		switch {
		case err != nil || len(value) == 0:
			end = len(opening) - len(closing)
			out.WriteString(opening)
		case value[0] == forRaw && s.noRaw:
			out.WriteString(covered)
		default:
			out.Write(value[1:])
		}
		text = text[end+len(closing):]
		at = strings.Index(text, opening)
	}
	out.WriteString(text)
	return out.String()
}

// OpenValue is Open for a value of a row, where lists are JSON: what comes out is JSON again.
func (s *Seals) OpenValue(text string) string {
	if !strings.Contains(text, opening) {
		return text
	}
	if list, ok := items(text); ok {
		for i := range list {
			list[i] = s.Open(list[i])
		}
		return joinItems(list)
	}
	return s.Open(text)
}

// Asker says in which forms the store may have a text that somebody asks for. Kinds of Never are not among them: who may not know a value may not guess
// it either.
type Asker struct {
	Seals *Seals
	Never []Kind
}

// Forms returns what the store may have in the place of a text, besides the text itself. name is "" where any field is asked for.
func (a Asker) Forms(name, text string) (list []string) {
	if a.Seals == nil || text == "" {
		return nil
	}
	seals := *a.Seals
	for _, k := range a.Never {
		seals.kinds[k] = false
	}
	n, known := event.Lookup(name)
	if typ, _ := n.Type(); typ != event.TypeText || !known && (strings.HasPrefix(name, "event.") || strings.HasPrefix(name, "_")) {
		return nil
	}
	whole := []Kind{kindOf(n)}
	if kindOf(n) == None { // a text that may hold what another field says
		whole = []Kind{Credential, Person, Account}
	}
	add := func(form []byte) {
		if s := string(form); s != text && !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	for number := seals.sealer.Keys(); number > 0; number-- {
		for _, k := range whole {
			if seals.kinds[k] {
				add(seals.by(number)(k)(nil, []byte(text)))
			}
		}
		if !seals.Sealed(n) {
			c := NewMasker(seals.ways(seals.by(number)))
			add(c.Text(nil, n, []byte(text)))
		}
	}
	return list
}
