package webattack

import (
	"hash/maphash"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/webattack/syntax"
)

const (
	layersMax    = 6
	workMax      = 2 << 20 // bytes of all values and layers of a request
	workOfValue  = 16      // counted for each value beside its bytes
	arenaKeptMax = 1 << 20
)

// layer is an encoding or a container that was undone, by the name that alerts give it.
type layer string

const (
	layerURL      layer = "URL"
	layerEscapes  layer = `\u`
	layerEntities layer = "HTML"
	layerOverlong layer = "overlong UTF-8"
	layerWide     layer = "full-width"
	layerGBK      layer = "GBK"
	layerUTF16    layer = "UTF-16"
	layerBase64   layer = "Base64"
	layerHex      layer = "hex"
	layerGzip     layer = "gzip"
	layerJSON     layer = "JSON"
	layerXML      layer = "XML"
)

// part is a part of a request.
type part uint8

const (
	partPath part = iota
	partQuery
	partBody
	partHeader
	partCookie
	partFile
)

func (p part) place() syntax.Place {
	return [...]syntax.Place{syntax.Path, syntax.Query, syntax.Body, syntax.Header, syntax.Cookie, syntax.Body}[p]
}

// finding is the attack of one class in a request. It holds nothing of the request's memory.
type finding struct {
	syntax.Hit
	part    part
	name    string
	layers  []layer
	excerpt string // "" where the value is secret
	quoted  uint32 // the proofs that the value holds itself, which prove nothing when a page repeats them
}

// scanner judges one request after another. It allocates only for what it finds.
type scanner struct {
	detector *Detector
	checker  syntax.Checker
	found    []finding
	hits     int        // counts also those that were not kept
	want     syntax.Set // classes without a sure finding
	work     int

	part   part
	name   string
	secret bool // the value lies inside a secret one
	layers []layer
	arena  []byte // decoded texts, a stack

	gbk   gbk
	unzip unzipper

	// clean remembers headers and cookies without a hit: clients repeat them in every request. The seed is random, so nobody can make two collide.
	seed  maphash.Seed
	clean [2048]uint64
}

func newScanner(d *Detector) *scanner { return &scanner{detector: d, seed: maphash.MakeSeed()} }

func (s *scanner) begin() { s.found, s.want, s.work = nil, s.detector.on, workMax }

func (s *scanner) end() []finding {
	if s.work < 0 {
		s.detector.partly.Add(1)
	}
	if s.name = ""; cap(s.arena) > arenaKeptMax {
		s.arena = nil
	}
	return s.found
}

// note keeps the first hit of a class; a sure one takes the place of a doubtful one.
func (s *scanner) note(h syntax.Hit, text string) {
	s.hits++
	i := slices.IndexFunc(s.found, func(f finding) bool { return f.Class == h.Class })
	if !s.want.Has(h.Class) || i >= 0 && h.Doubtful {
		return
	}
	f := finding{Hit: h, part: s.part, name: shown(s.name, nameMax), layers: slices.Clone(s.layers), quoted: proofsIn(text, h.Class)}
	if !s.secret && s.part != partCookie && (s.part == partFile || !secretName(s.name)) {
		f.excerpt = excerpt(text, h.At)
	}
	if h.Class != syntax.XSS && strings.Contains(text, h.Expect) {
		f.Expect = ""
	}
	if !h.Doubtful {
		s.want &^= h.Class.Set()
	}
	if i >= 0 {
		s.found[i] = f
	} else {
		s.found = append(s.found, f)
	}
}

func (s *scanner) check(text string, place syntax.Place, marks syntax.Marks, only syntax.Set) {
	for _, h := range s.checker.Check(syntax.Value{Text: text, Name: s.name, Place: place, Marks: marks}, only) {
		s.note(h, text)
	}
}

// peel decodes text and, if that changes it, hands the result on.
func (s *scanner) peel(l layer, decode func([]byte, string) []byte, text string, then func(*scanner, string)) bool {
	if len(s.layers) >= layersMax {
		return false
	}
	mark := len(s.arena)
	s.arena = decode(s.arena, text)
	decoded := view(s.arena[mark:])
	changed := decoded != "" && decoded != text
	if changed {
		s.layers = append(s.layers, l)
		then(s, decoded)
		s.layers = s.layers[:len(s.layers)-1]
	}
	s.arena = s.arena[:mark]
	return changed
}

// spend takes from the work that a request may cause, and tells whether there is any left.
func (s *scanner) spend(text string) bool {
	s.work -= len(text) + workOfValue
	return s.work >= 0
}

// value judges a value as it is, and then what it decodes to.
func (s *scanner) value(text string) {
	if len(text) < 2 || !s.spend(text) {
		return
	}
	marks := syntax.MarksOf(text)
	if marks&(syntax.Control|syntax.High) != 0 && s.bytes(text, marks) {
		return
	}
	if marks&(syntax.Quote|syntax.Angle) != 0 && s.document(text) {
		return
	}
	s.check(text, s.part.place(), marks, s.detector.on)
	if len(text) >= 8 && marks&^(syntax.Plus|syntax.Slash|syntax.Equals|syntax.Space|syntax.Separator) == 0 && s.part != partPath {
		if s.peel(layerHex, decodeHex, text, (*scanner).value) || s.peel(layerBase64, decodeBase64, text, (*scanner).value) {
			return
		}
	}
	s.scanUnescaped(text, marks)
}

// scanUnescaped scans a value again after undoing the first kind of escaping that applies to it.
func (s *scanner) scanUnescaped(text string, marks syntax.Marks) {
	decode := decodeForm
	if s.part == partPath || marks&syntax.Space != 0 {
		decode = decodePath
	}
	if (marks&syntax.Percent != 0 || marks&syntax.Plus != 0 && s.part >= partHeader) && s.peel(layerURL, decode, text, (*scanner).value) {
		return
	}
	if marks&syntax.Percent != 0 && s.part == partQuery && s.peel(layerURL, dropPercent, text, (*scanner).value) {
		return
	}
	escapes := marks&syntax.Backslash != 0
	entities := marks&syntax.Ampersand != 0 && (s.part != partBody || !strings.Contains(text, "</")) // beside tags they are what an editor has escaped
	if (escapes || entities) && !syntax.IsText(text) &&
		(escapes && s.peel(layerEscapes, decodeEscapes, text, (*scanner).value) || entities && s.peel(layerEntities, decodeEntities, text, (*scanner).value)) {
		return
	}
	if marks&syntax.High != 0 {
		s.peel(layerWide, decodeWide, text, (*scanner).value)
	}
}

// bytes judges a value that may be no UTF-8, and tells whether that is all there is to do.
func (s *scanner) bytes(text string, marks syntax.Marks) bool {
	switch {
	case strings.HasPrefix(text, gzipMagic):
		s.peel(layerGzip, s.unzip.decode, text, (*scanner).value)
		return true
	case isUTF16(text):
		return s.peel(layerUTF16, decodeUTF16, text, (*scanner).value)
	case syntax.IsObject(text):
		s.object(text)
		return true
	case marks&syntax.High == 0 || utf8.ValidString(text):
		return false
	}
	s.peel(layerOverlong, decodeOverlong, text, (*scanner).value)
	if strings.IndexByte(text, 0xa0) >= 0 { // a space to MySQL
		s.check(text, s.part.place(), marks|syntax.Space, s.detector.on&syntax.SQL.Set())
	}
	return s.peel(layerGBK, s.gbk.decode, text, (*scanner).value)
}

// object judges bytes that are no text.
func (s *scanner) object(b string) {
	if h, found := s.checker.Binary(b); found {
		s.note(h, b)
	} else if syntax.IsObject(b) && len(s.layers) < layersMax/2 { // Java reads class names in overlong UTF-8 too
		s.peel(layerOverlong, decodeOverlong, b, (*scanner).object)
	}
	if i := strings.Index(b, "${jndi:"); i >= 0 {
		s.check(b[i:min(i+256, len(b))], syntax.Header, syntax.Brace, syntax.JNDI.Set())
	}
}

// repeated judges a header or cookie unless it is known to be clean.
func (s *scanner) repeated(text string, judge func(*scanner, string)) {
	key := maphash.String(s.seed, text) ^ maphash.String(s.seed, s.name)*31
	slot := &s.clean[key%uint64(len(s.clean))]
	if *slot == key {
		return
	}
	hits := s.hits
	if judge(s, text); s.hits == hits && s.work >= 0 {
		*slot = key
	}
}
