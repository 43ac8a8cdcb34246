package privacy

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/internal/strutil"
)

// A sealed (encrypted) value has the form <sealed_…>, which is a single word for searches and is recognizable in any
// text.
const (
	sealedPrefix = "<sealed_"
	sealedSuffix = ">"
)

const base32Alphabet = "abcdefghijklmnopqrstuvwxyz234567"

// lowerBase32 returns the base32 encoding of RFC 4648 in lower case, so that case-insensitive searches also match it.
func lowerBase32() *base32.Encoding {
	return base32.NewEncoding(base32Alphabet).WithPadding(base32.NoPadding)
}

// Seals encrypts and decrypts sensitive values for the event store. Encryption is deterministic, so that equal values
// have equal ciphertexts and can be searched for. A Kind is a category of sensitive data, such as phone numbers, and
// only the configured kinds are encrypted.
type Seals struct {
	sealer      *gmcrypto.Sealer
	sealedKinds [numKinds]bool
	encoding    *base32.Encoding
	hideRaw     bool // see WithoutRaw
}

// NewSeals returns Seals that encrypt the given kinds with a site's data key.
func NewSeals(s *gmcrypto.Sealer, kinds []Kind) *Seals {
	out := &Seals{sealer: s, encoding: lowerBase32()}
	for _, k := range kinds {
		out.sealedKinds[k] = true
	}
	return out
}

// Sealed reports whether the event store encrypts the whole value of field n.
func (s *Seals) Sealed(n event.Name) bool { return s.sealedKinds[kindOf(n)] }

// These are the access classes. classRaw is for passwords and excerpts of transferred content, which only users with
// the right to see raw data may read. classPersonal is for all other kinds.
//
// The class is prepended to a value before it is encrypted. Whichever field a password appears in, a user who may only
// see names can therefore neither decrypt it nor confirm a guess of it.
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

// transformForKey returns a function that gives the encrypting Transform for a kind. A Transform appends the
// replacement for a sensitive value to dst. This one uses the site's key with the given number. Keys are numbered from
// 1, and the constant newestKey selects the latest.
func (s *Seals) transformForKey(keyNumber int) func(Kind) Transform {
	return func(k Kind) Transform {
		return func(dst, value []byte) []byte {
			sealed := append([]byte{accessClass(k)}, value...)
			if keyNumber == newestKey {
				sealed = s.sealer.SealDeterministic(nil, sealed)
			} else {
				sealed = s.sealer.SealDeterministicWithKey(keyNumber, nil, sealed)
			}
			dst = append(dst, sealedPrefix...)
			dst = s.encoding.AppendEncode(dst, sealed)
			return append(dst, sealedSuffix...)
		}
	}
}

// transforms returns Transforms that apply seal to every encrypted kind. They also encrypt input that merely imitates a
// sealed value, so that Open later returns that input as it was. Such input belongs to no kind, hence None.
func (s *Seals) transforms(seal func(Kind) Transform) *Transforms {
	out := &Transforms{active: true, isForStore: true, imitationTransform: seal(None)}
	for k, sealed := range s.sealedKinds {
		if sealed {
			out.kinds[k] = seal(Kind(k))
		}
	}
	return out
}

// SealText encrypts the sensitive values that it finds in text by pattern, so that the text can be stored where others
// may read it.
func (s *Seals) SealText(text []byte) []byte {
	const noField event.Name = 0
	// A Masker finds the sensitive values in a text, and replaces each by using the Transform for its kind.
	transforms := s.transforms(s.transformForKey(newestKey))
	transforms.isForStore = false // no search has to find the text again
	return NewMasker(transforms).Text(nil, noField, text)
}

// ForReading returns Transforms that encrypt the secrets which a stored text has in clear, because an earlier release
// did not recognise them. It returns nil if the store keeps secrets in clear.
func (s *Seals) ForReading() *Transforms {
	if s == nil || !s.sealedKinds[Credential] {
		return nil
	}
	seal := s.transformForKey(newestKey)(Credential)
	out := &Transforms{active: true}
	out.kinds[Credential] = func(dst, value []byte) []byte {
		if bytes.Contains(value, []byte(sealedPrefix[1:])) { // a pattern may leave out the bracket
			return append(dst, value...)
		}
		return seal(dst, value)
	}
	return out
}

// KeyDigest returns a digest in hexadecimal that is as long as the given one, and that only this site can compute.
func (s *Seals) KeyDigest(digest string) string {
	sum := sha256.Sum256(s.sealer.SealDeterministic(nil, []byte(digest)))
	return strutil.Truncate(hex.EncodeToString(sum[:]), len(digest))
}

// These constants limit the cache of a Sealing. The cache is sized for the few thousand personal and account names of
// an organisation.
const (
	maxCacheEntries     = 4096
	maxCachedValueBytes = 64
)

// Sealing applies a Seals to the sensitive values of whole events, and caches the ciphertexts by access class. It is
// not safe for concurrent use.
type Sealing struct {
	*Masker
	seals    *Seals
	cache    [classRaw + 1]map[string][]byte
	keyCount int // size of the key ring when the cache was filled
}

// Sealing returns a new Sealing.
func (s *Seals) Sealing() *Sealing {
	out := &Sealing{seals: s, cache: [...]map[string][]byte{{}, {}}}
	out.Masker = NewMasker(s.transforms(out.cachedTransform))
	return out
}

// cachedTransform returns the encrypting transform for k. The transform caches the ciphertexts of short values, because
// the same few thousand values recur.
func (s *Sealing) cachedTransform(k Kind) Transform {
	seal := s.seals.transformForKey(newestKey)(k)
	cache := s.cache[accessClass(k)]
	return func(dst, value []byte) []byte {
		if ciphertext, ok := cache[string(value)]; ok {
			return append(dst, ciphertext...)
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

// Start begins an event, like Masker.Start. It clears the cache if the keys have changed.
func (s *Sealing) Start(e *event.Event) {
	if keys := s.seals.sealer.Keys(); keys != s.keyCount {
		s.keyCount = keys
		for _, cache := range s.cache {
			clear(cache)
		}
	}
	s.start(e, true /* isQuick */) // every log line passes here
	s.keepsIndicators = e.Class == event.ClassTraffic
}

// WithoutRaw returns Seals for a user who may not see raw data. Its Open hides passwords and excerpts.
func (s *Seals) WithoutRaw() *Seals {
	out := *s
	out.hideRaw = true
	return &out
}

// Open decrypts the sealed values in a text from the store. It leaves unchanged any value that only looks sealed or
// that another site sealed.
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
		consumed := end + len(sealedSuffix)
		// The first byte of a decrypted value is its access class.
		switch {
		case err != nil || len(value) == 0:
			// This site did not seal the value. Copy only the prefix, and resume the scan right after it.
			consumed = len(sealedPrefix)
			out.WriteString(sealedPrefix)
		case value[0] == classRaw && s.hideRaw:
			out.WriteString(placeholder)
		default:
			out.Write(value[1:])
		}
		text = text[consumed:]
		at = strings.Index(text, sealedPrefix)
	}
	out.WriteString(text)
	return out.String()
}

// OpenValue is like Open, for a field value in a search result. Such a value may be a JSON list, in which case the
// result is a valid JSON list too.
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

// SearchExpander expands a search term into the encrypted forms that the store may hold. It skips ForbiddenKinds, so
// that a user who may not see a value cannot confirm a guess of it either.
type SearchExpander struct {
	Seals          *Seals
	ForbiddenKinds []Kind
}

// Forms returns the encrypted forms in which the store may hold text, not including text itself. name is the field
// searched, or "" for any field.
func (e SearchExpander) Forms(name, text string) (list []string) {
	if e.Seals == nil || text == "" {
		return nil
	}
	seals := *e.Seals
	for _, k := range e.ForbiddenKinds {
		seals.sealedKinds[k] = false
	}
	// A name that is not in the dictionary of fields gives the zero Name, whose type is text.
	n, known := event.Lookup(name)
	// Only text is encrypted. The event's header fields ("event.") and the storage engine's own fields ("_") never are.
	typ, _ := n.Type()
	isHeaderOrEngineField := !known && (strings.HasPrefix(name, "event.") || strings.HasPrefix(name, "_"))
	if typ != event.TypeText || isHeaderOrEngineField {
		return nil
	}
	fieldKinds := []Kind{kindOf(n)}
	if kindOf(n) == None { // free text may repeat the value of another field
		fieldKinds = []Kind{Credential, Person, Account}
	}
	add := func(form []byte) {
		if s := string(form); s != text && !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	for keyNumber := seals.sealer.Keys(); keyNumber > 0; keyNumber-- {
		transformForKind := seals.transformForKey(keyNumber)
		// The text may have been encrypted as a whole.
		for _, k := range fieldKinds {
			if seals.sealedKinds[k] {
				encrypt := transformForKind(k)
				add(encrypt(nil, []byte(text)))
			}
		}
		// If the field is not encrypted as a whole, parts of the text may still have been encrypted, such as a phone
		// number.
		if !seals.Sealed(n) {
			masker := NewMasker(seals.transforms(transformForKind))
			add(masker.Text(nil, n, []byte(text)))
		}
	}
	return list
}
