package webattack

import (
	"hash/maphash"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/webattack/syntax"
)

const (
	decodingDepthMax = 6
	scanBudget       = 2 << 20 // bytes of all values and layers of a request
	costPerValue     = 16      // charged for each value in addition to its length
	arenaRetainedMax = 1 << 20
)

// layer is a decoded encoding or container format, named as it appears in alerts.
type layer string

const (
	layerURL       layer = "URL"
	layerEscapes   layer = `\u`
	layerEntities  layer = "HTML"
	layerOverlong  layer = "overlong UTF-8"
	layerFullWidth layer = "full-width"
	layerGBK       layer = "GBK"
	layerUTF16     layer = "UTF-16"
	layerBase64    layer = "Base64"
	layerHex       layer = "hex"
	layerGzip      layer = "gzip"
	layerJSON      layer = "JSON"
	layerXML       layer = "XML"
)

// part is a part of a request.
type part uint8

const (
	partPath part = iota
	partQuery
	partReferrerQuery // the query of the URL in Referer
	partBody
	partHeader
	partCookie
	partFile
	partRequestLine // the method or the version
)

// place returns the equivalent of p in package syntax. The array is in the order of the constants above.
func (p part) place() syntax.Place {
	return [...]syntax.Place{
		syntax.Path, syntax.Query, syntax.Query, syntax.Body, syntax.Header, syntax.Cookie, syntax.Body, syntax.Header,
	}[p]
}

// finding is an attack of one class, such as SQL injection, in a request. It does not reference the request's memory.
//
// Hit.Doubtful is set if harmless requests can look the same; otherwise the hit is certain. Hit.Expect is the output
// that a server would return if it ran the payload.
type finding struct {
	syntax.Hit
	part    part
	name    string
	layers  []layer
	excerpt string // "" if the value is secret
	// proofsInRequest is a bit set over successProofs, the strings in a response that show that an attack has
	// succeeded. It records the ones that the request's value already contains. Those prove nothing, because the
	// response may merely echo them.
	proofsInRequest uint32
	// shortOutputCommands is a bit set over shortOutputs, the commands that print too little to be recognized inside a
	// page. It records the ones that the value contains.
	shortOutputCommands uint8
	// parameters names every parameter with a hit of this class. "" stands for any other part of the request.
	parameters []string
}

// scanner scans one request at a time. It allocates only for findings. part and name say where the current value comes
// from, and layers lists the decodings that have produced it.
type scanner struct {
	detector                 *Detector
	checker                  syntax.Checker
	findings                 []finding
	hits                     int        // includes hits that were not kept
	classesWithoutCertainHit syntax.Set // enabled attack classes that have no certain finding yet
	budgetLeft               int
	isTooDeep                bool // a value had more layers than decodingDepthMax

	attackedParameters [syntax.Classes][]string

	part        part
	keys        keyPath
	name        string
	inSecret    bool // the value is nested in a secret value
	inJSONArray bool // the value is an element of an array in JSON
	layers      []layer
	arena       []byte // stack of decoded texts

	gbk   gbkDecoder
	unzip gzipDecoder

	// cleanCache holds the hashes of headers and cookies that had no hit, because clients repeat them in every request.
	// The seed is random, so an attacker cannot construct a collision.
	seed       maphash.Seed
	cleanCache [2048]uint64
}

func newScanner(d *Detector) *scanner { return &scanner{detector: d, seed: maphash.MakeSeed()} }

func (s *scanner) begin() {
	s.findings = nil
	s.classesWithoutCertainHit = s.detector.enabled
	s.budgetLeft = scanBudget
	s.isTooDeep = false
}

// hasReachedLimit reports whether a part of the request has been left unscanned.
func (s *scanner) hasReachedLimit() bool { return s.budgetLeft < 0 || s.isTooDeep }

func (s *scanner) end() []finding {
	s.assignParameters()
	if s.hasReachedLimit() {
		s.detector.partlyScanned.Add(1)
	}
	s.name = ""
	if cap(s.arena) > arenaRetainedMax {
		s.arena = nil
	}
	return s.findings
}

// recordHit keeps the first hit of each class. A certain hit replaces a doubtful one.
func (s *scanner) recordHit(h syntax.Hit, text string) {
	if s.part == partReferrerQuery && isHarmlessInReferrer(h, s.name, text) {
		return
	}
	s.hits++
	s.recordParameter(h.Class, text)
	earlierIndex := slices.IndexFunc(s.findings, func(f finding) bool { return f.Class == h.Class })
	hasEarlierFinding := earlierIndex >= 0
	// A doubtful hit does not replace an earlier finding, unless that finding is of the least convincing kind: a value
	// that is nothing but a command (formPlainCommand).
	keepsEarlier := hasEarlierFinding && h.Doubtful && s.findings[earlierIndex].Form != formPlainCommand
	if !s.classesWithoutCertainHit.Has(h.Class) || keepsEarlier {
		return
	}
	f := finding{
		Hit:             h,
		part:            s.part,
		name:            sanitize(s.name, nameMax),
		layers:          slices.Clone(s.layers),
		proofsInRequest: findProofs(text, h.Class),
	}
	if h.Class == syntax.Command || h.Class == syntax.Code || h.Class == syntax.Expression {
		f.shortOutputCommands = findShortOutputCommands(text)
	}
	// Quote the attack only if the value is not confidential. The name of a file does not make its content a secret.
	mayBeConfidential := s.inSecret || s.part == partCookie || (s.part != partFile && isSecretName(s.name))
	if !mayBeConfidential {
		f.excerpt = excerpt(text, h.At)
	}
	// If the request already contains the expected output, a response could merely echo it. That output then proves
	// nothing, so clear Expect. XSS is the exception, because there the echo is the proof of success.
	if h.Class != syntax.XSS && strings.Contains(text, h.Expect) {
		f.Expect = ""
	}
	if !h.Doubtful {
		s.classesWithoutCertainHit &^= h.Class.Set()
	}
	if earlierIndex >= 0 {
		s.findings[earlierIndex] = f
	} else {
		s.findings = append(s.findings, f)
	}
}

// check records the hits in text for the given attack classes. marks is the set of kinds of special character in text.
func (s *scanner) check(text string, place syntax.Place, marks syntax.Marks, classes syntax.Set) {
	value := syntax.Value{Text: text, Name: s.name, Place: place, Marks: marks, InArray: s.inJSONArray}
	for _, h := range s.checker.Check(value, classes) {
		s.recordHit(h, text)
	}
}

// decodeLayer decodes text and, if that changes it, calls scanDecoded with the result. It reports whether it called
// scanDecoded.
func (s *scanner) decodeLayer(
	l layer, decode func([]byte, string) []byte, text string, scanDecoded func(*scanner, string),
) bool {
	isAtLimit := len(s.layers) >= decodingDepthMax
	if isAtLimit && s.isTooDeep {
		return false
	}
	arenaLen := len(s.arena)
	s.arena = decode(s.arena, text)
	decoded := unsafeString(s.arena[arenaLen:])
	changed := decoded != "" && decoded != text
	if isAtLimit {
		// The text was decoded only to learn whether the limit hides anything.
		s.isTooDeep = changed
	} else if changed {
		s.layers = append(s.layers, l)
		scanDecoded(s, decoded)
		s.layers = s.layers[:len(s.layers)-1]
	}
	s.arena = s.arena[:arenaLen]
	return changed && !isAtLimit
}

// spendBudget charges text to the request's scan budget, and reports whether the budget covers it.
func (s *scanner) spendBudget(text string) bool {
	s.budgetLeft -= len(text) + costPerValue
	return s.budgetLeft >= 0
}

// scanValue scans a value as it is, and then its decoded forms.
func (s *scanner) scanValue(text string) {
	if len(text) < 2 || !s.spendBudget(text) {
		return
	}
	marks := syntax.MarksOf(text)
	// marks is the set of kinds of special character in text. High stands for non-ASCII bytes. scanNonUTF8 and
	// scanDocument return true if they have scanned the value completely.
	if marks&(syntax.Control|syntax.High) != 0 && s.scanNonUTF8(text, marks) {
		return
	}
	if marks&(syntax.Quote|syntax.Angle) != 0 && s.scanDocument(text) {
		return
	}
	s.check(text, s.part.place(), marks, s.detector.enabled)
	s.checkPlainCommand(text) // a value that is nothing but a command, such as "whoami"
	// A value with no special characters beyond those of Base64 may be hexadecimal or Base64.
	const base64Marks = syntax.Plus | syntax.Slash | syntax.Equals | syntax.Space | syntax.Separator
	const minEncodedBytes = 8
	isShortBase64 := len(text) == 4 && text[3] == '=' // such as the encoding of the command id or ls
	if (len(text) >= minEncodedBytes || isShortBase64) && marks&^base64Marks == 0 && s.part != partPath {
		if s.decodeLayer(layerHex, decodeHex, text, (*scanner).scanValue) {
			return
		}
		if s.decodeLayer(layerBase64, decodeBase64, text, (*scanner).scanValue) {
			return
		}
	}
	s.scanUnescaped(text, marks)
}

// scanUnescaped scans a value again after undoing the first kind of escaping that applies to it.
func (s *scanner) scanUnescaped(text string, marks syntax.Marks) {
	if marks&syntax.Ampersand != 0 {
		s.checkEncodedSQL(text)
	}
	// In a path, or in a value that already has spaces, a plus does not stand for a space.
	decode := decodeForm
	if s.part == partPath || marks&syntax.Space != 0 {
		decode = decodePath
	}
	// A plus alone triggers decoding only in headers, cookies and files. Query and form values have already been
	// URL-decoded once when they get here.
	inHeaderCookieOrFile := s.part >= partHeader
	mayBeURLEncoded := marks&syntax.Percent != 0 || (marks&syntax.Plus != 0 && inHeaderCookieOrFile)
	if mayBeURLEncoded && s.decodeLayer(layerURL, decode, text, (*scanner).scanValue) {
		return
	}
	// ASP drops stray percent signs inside words, so that "un%ion" becomes "union".
	if marks&syntax.Percent != 0 && s.part == partQuery &&
		s.decodeLayer(layerURL, dropPercent, text, (*scanner).scanValue) {
		return
	}
	hasEscapes := marks&syntax.Backslash != 0
	// In a body with HTML tags, entities are text that an editor has escaped, so they are not decoded.
	hasEntities := marks&syntax.Ampersand != 0 && (s.part != partBody || !strings.Contains(text, "</"))
	if (hasEscapes || hasEntities) && !syntax.IsProse(text) {
		if hasEscapes && s.decodeLayer(layerEscapes, decodeEscapes, text, (*scanner).scanValue) {
			return
		}
		if hasEntities && s.decodeLayer(layerEntities, decodeEntities, text, (*scanner).scanValue) {
			return
		}
	}
	if marks&syntax.High != 0 {
		s.decodeLayer(layerFullWidth, decodeFullWidth, text, (*scanner).scanValue)
	}
}

// scanNonUTF8 scans a value that may not be valid UTF-8, and reports whether the value needs no further scanning.
func (s *scanner) scanNonUTF8(text string, marks syntax.Marks) bool {
	switch {
	case strings.HasPrefix(text, gzipMagic):
		s.decodeLayer(layerGzip, s.unzip.decode, text, (*scanner).scanValue)
		return true
	case isUTF16(text):
		return s.decodeLayer(layerUTF16, decodeUTF16, text, (*scanner).scanValue)
	case syntax.IsSerializedObject(text):
		s.scanBinary(text)
		return true
	case marks&syntax.High == 0 || utf8.ValidString(text):
		return false
	}
	s.decodeLayer(layerOverlong, decodeOverlong, text, (*scanner).scanValue)
	if strings.IndexByte(text, 0xa0) >= 0 { // MySQL treats 0xa0 as a space
		s.check(text, s.part.place(), marks|syntax.Space, s.detector.enabled&syntax.SQL.Set())
	}
	return s.decodeLayer(layerGBK, s.gbk.decode, text, (*scanner).scanValue)
}

// scanBinary scans binary data.
func (s *scanner) scanBinary(b string) {
	if h, found := s.checker.CheckBinary(b); found {
		s.recordHit(h, b)
	} else if syntax.IsSerializedObject(b) && len(s.layers) < decodingDepthMax/2 {
		// Java also accepts class names in overlong UTF-8, so decode that and check again. The condition above limits
		// this recursion to half of the usual decoding depth.
		s.decodeLayer(layerOverlong, decodeOverlong, b, (*scanner).scanBinary)
	}
	// Check the first 256 bytes of an embedded JNDI lookup as if it were a header value.
	if i := strings.Index(b, "${jndi:"); i >= 0 {
		s.check(b[i:min(i+256, len(b))], syntax.Header, syntax.Brace, syntax.JNDI.Set())
	}
}

// scanUnlessKnownClean calls scan on a header or cookie, unless cleanCache shows that it has no hit.
func (s *scanner) scanUnlessKnownClean(text string, scan func(*scanner, string)) {
	// The key covers the name too. The factor keeps the two hashes from cancelling out if name and value are equal.
	key := maphash.String(s.seed, text) ^ maphash.String(s.seed, s.name)*31
	slot := &s.cleanCache[key%uint64(len(s.cleanCache))]
	if *slot == key {
		return
	}
	hits := s.hits
	scan(s, text)
	// Cache the value only if it had no hit and was scanned completely.
	if s.hits == hits && !s.hasReachedLimit() {
		*slot = key
	}
}
