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
	sealedPrefix = "<sealed_"
	sealedSuffix = ">"
)

// lowerBase32 are those of RFC 4648, small: a search that ignores case finds them too.
func lowerBase32() *base32.Encoding {
	return base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
}

// Seals change values so that equal ones stay equal.
type Seals struct {
	sealer   *gmcrypto.Sealer
	kinds    [numKinds]bool
	encoding *base32.Encoding
	noRaw    bool // see WithoutRaw
}

// NewSeals returns seals under a site's data key, for the kinds that are to be sealed.
func NewSeals(s *gmcrypto.Sealer, which []Kind) *Seals {
	out := &Seals{sealer: s, encoding: lowerBase32()}
	for _, k := range which {
		out.kinds[k] = true
	}
	return out
}

// Sealed tells whether the store has a field sealed as a whole.
func (s *Seals) Sealed(n event.Name) bool { return s.kinds[kindOf(n)] }

// The first byte in a seal says who may have what follows. So a password is neither opened nor guessed as if it were a name, wherever it stands.
const (
	classPersonal byte = iota
	classRaw
)

func accessClass(k Kind) byte {
	if k.isRaw() {
		return classRaw
	}
	return classPersonal
}

// transformForKey returns how each kind is sealed by one of the site's keys, 0 being the newest.
func (s *Seals) transformForKey(keyNumber int) func(Kind) Transform {
	return func(k Kind) Transform {
		return func(dst, value []byte) []byte {
			sealed := append([]byte{accessClass(k)}, value...)
			if keyNumber == 0 {
				sealed = s.sealer.SealDeterministic(nil, sealed)
			} else {
				sealed = s.sealer.SealDeterministicWithKey(keyNumber, nil, sealed)
			}
			return append(s.encoding.AppendEncode(append(dst, sealedPrefix...), sealed), sealedSuffix...)
		}
	}
}

// transforms seals every kind that is sealed.
func (s *Seals) transforms(seal func(Kind) Transform) *Transforms {
	w := &Transforms{active: true, forged: seal(None)}
	for k, sealed := range s.kinds {
		if sealed {
			w.kinds[k] = seal(Kind(k))
		}
	}
	return w
}

// SealText seals what a text holds by its form, so that it can be kept where others may read it.
func (s *Seals) SealText(text []byte) []byte {
	return NewMasker(s.transforms(s.transformForKey(0))).Text(nil, 0, text)
}

// Limits of what a Sealing remembers: an office has some thousand names.
const (
	maxCacheEntries     = 4096
	maxCachedValueBytes = 64
)

// Sealing seals events for the store. It belongs to one goroutine.
type Sealing struct {
	*Masker
	seals *Seals
	cache [classRaw + 1]map[string][]byte
	keys  int // the ring had when they were made
}

// Sealing returns one more.
func (s *Seals) Sealing() *Sealing {
	out := &Sealing{seals: s, cache: [...]map[string][]byte{{}, {}}}
	out.Masker = NewMasker(s.transforms(out.cachedTransform))
	return out
}

// cachedTransform seals short values once: the same few thousand come again and again.
func (s *Sealing) cachedTransform(k Kind) Transform {
	seal, cache := s.seals.transformForKey(0)(k), s.cache[accessClass(k)]
	return func(dst, value []byte) []byte {
		if done, ok := cache[string(value)]; ok {
			return append(dst, done...)
		}
		at := len(dst)
		dst = seal(dst, value)
		if len(value) <= maxCachedValueBytes {
			if len(cache) >= maxCacheEntries {
				clear(cache)
			}
			cache[string(value)] = slices.Clone(dst[at:])
		}
		return dst
	}
}

// Start looks at an event whose texts come next.
func (s *Sealing) Start(e *event.Event) {
	if keys := s.seals.sealer.Keys(); keys != s.keys {
		s.keys = keys
		for _, cache := range s.cache {
			clear(cache)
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
	at := strings.Index(text, sealedPrefix)
	if at < 0 {
		return text
	}
	var out strings.Builder
	for at >= 0 {
		out.WriteString(text[:at])
		text = text[at:]
		end := strings.Index(text, sealedSuffix)
		if end < 0 {
			break
		}
		sealed, err := s.encoding.DecodeString(text[len(sealedPrefix):end])
		var value []byte
		if err == nil {
			value, err = s.sealer.OpenDeterministic(nil, sealed)
		}
		switch {
		case err != nil || len(value) == 0:
			end = len(sealedPrefix) - len(sealedSuffix)
			out.WriteString(sealedPrefix)
		case value[0] == classRaw && s.noRaw:
			out.WriteString(placeholder)
		default:
			out.Write(value[1:])
		}
		text = text[end+len(sealedSuffix):]
		at = strings.Index(text, sealedPrefix)
	}
	out.WriteString(text)
	return out.String()
}

// OpenValue is Open for a value of a row, where lists are JSON: what comes out is JSON again.
func (s *Seals) OpenValue(text string) string {
	if !strings.Contains(text, sealedPrefix) {
		return text
	}
	if list, ok := parseList(text); ok {
		for i := range list {
			list[i] = s.Open(list[i])
		}
		return formatList(list)
	}
	return s.Open(text)
}

// SearchExpander says in which forms the store may have a text that somebody asks for. Kinds of ForbiddenKinds are not among them: who may not know a value may not guess
// it either.
type SearchExpander struct {
	Seals          *Seals
	ForbiddenKinds []Kind
}

// Forms returns what the store may have in the place of a text, besides the text itself. name is "" where any field is asked for.
func (e SearchExpander) Forms(name, text string) (list []string) {
	if e.Seals == nil || text == "" {
		return nil
	}
	seals := *e.Seals
	for _, k := range e.ForbiddenKinds {
		seals.kinds[k] = false
	}
	n, known := event.Lookup(name)
	if typ, _ := n.Type(); typ != event.TypeText || !known && (strings.HasPrefix(name, "event.") || strings.HasPrefix(name, "_")) {
		return nil
	}
	fieldKinds := []Kind{kindOf(n)}
	if kindOf(n) == None { // a text that may hold what another field says
		fieldKinds = []Kind{Credential, Person, Account}
	}
	add := func(form []byte) {
		if s := string(form); s != text && !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	for keyNumber := seals.sealer.Keys(); keyNumber > 0; keyNumber-- {
		for _, k := range fieldKinds {
			if seals.kinds[k] {
				add(seals.transformForKey(keyNumber)(k)(nil, []byte(text)))
			}
		}
		if !seals.Sealed(n) {
			c := NewMasker(seals.transforms(seals.transformForKey(keyNumber)))
			add(c.Text(nil, n, []byte(text)))
		}
	}
	return list
}
