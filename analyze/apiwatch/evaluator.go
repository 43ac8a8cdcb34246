package apiwatch

import (
	"bytes"
	"hash/fnv"
	"slices"
	"strings"

	"fengsui/analyze/dataclass"
	"fengsui/analyze/personal"
	"fengsui/internal/charset"
	"fengsui/internal/strutil"
)

// Kinds of vulnerability.
const (
	Enumerable    = "enumerable"     // incrementing a parameter returns one record after another
	NoLogin       = "no-login"       // an operation that needs a login succeeded without one
	WeakPassword  = "weak-password"  // a password that is easy to guess was accepted
	PlainPassword = "plain-password" // a password can be read on the wire
	Unmasked      = "unmasked"       // lists show personal identifiers in full
)

const (
	minListPeople          = 5   // a response with data about this many people counts as a list
	minBulkPeople          = 100 // a response about this many people is a leak, regardless of the caller
	initialSampleSize      = 8   // an endpoint's first responses, up to this many, are all classified
	sampleInterval         = 64  // of its later responses, one in this many is classified
	columnsMax             = 200
	maxUnclassifiedMembers = 32 // limit on the values parsed from a response that is not classified
)

// Verdict is the result of evaluating one call. Labels holds the data classes of the values in the response, and
// Anonymous means that the request had no credentials.
type Verdict struct {
	Endpoint string // like "GET 10.1.2.3:80/people/{id}"
	Path     string // the path template in Endpoint
	IsAPI    bool   // the response was data, not a page
	Labels   []dataclass.Label
	Flaws    map[string]string // maps each kind of vulnerability found to the affected parameter, or to ""
	Guarded  bool              // the endpoint rejected an unauthenticated client

	Anonymous bool
	Leaked    personal.Tally // the personal identifiers leaked; nil if the call is not a leak
}

func (v *Verdict) addVulnerability(kind, parameter string) {
	if v.Flaws == nil {
		v.Flaws = map[string]string{}
	}
	v.Flaws[kind] = personal.Redact(strings.ToValidUTF8(parameter, "?"))
}

// Evaluator evaluates calls, and keeps the state from earlier calls that this needs. The zero value is ready to use.
type Evaluator struct {
	endpoints recentMap[endpointHistory]
	accesses  recentMap[accessSequence]
}

type endpointHistory struct {
	responses int
	grade     int // the highest grade (level of sensitivity) of its response members
}

// parsedCall is a call with its request parameters and response members. A member is a named value in the response
// body, such as a JSON member or an XML element.
type parsedCall struct {
	*Call
	vocabulary          *dataclass.Vocabulary
	parameters, members fields
}

func hash(parts ...string) uint64 {
	h := fnv.New64a()
	for _, p := range parts {
		_, _ = h.Write(append([]byte(p), 0)) // never fails
	}
	return h.Sum64()
}

func decodeBody(body []byte) []byte {
	text, _, _ := charset.Decode(body, "")
	return text
}

// Call evaluates one call.
func (e *Evaluator) Call(scheme *dataclass.Scheme, c *Call) (v Verdict) {
	call := parsedCall{Call: c, vocabulary: &scheme.APIs, members: c.response.fields(maxUnclassifiedMembers)}
	v.Path, call.parameters = c.route()
	credentials := call.credentials()
	v.Endpoint = c.endpoint(v.Path)
	v.Anonymous = credentials == ""
	hits := call.disclosedPersonalData()
	tally := personal.Count(hits)
	// A response with personal data counts as served, whatever its status. failed also recognizes an error that is
	// reported in the body of a 200 response.
	served := len(hits) > 0 || (c.status < 300 && !call.failed())
	v.IsAPI = served && len(call.members) > 0
	v.Guarded = v.Anonymous && !served && c.status == 401
	call.checkPasswords(&v)
	if !served {
		return v
	}
	endpointGrade, disclosedGrade := e.classifyResponse(scheme, &call, &v, tally)
	if name := call.exposedPasswordName(); name != "" {
		v.addVulnerability(PlainPassword, name)
	}
	// An anonymous call should have needed a login if it disclosed personal or sensitive data, modified data, or got a
	// substantial response from a path whose name marks it as not public.
	modifies := slices.Contains([]string{"PUT", "PATCH", "DELETE"}, c.method) && (v.IsAPI || c.status == 204)
	// call.vocabulary.Guarded, which is unrelated to v.Guarded, lists the words that mark a path as not public. A
	// response with more than three members counts as substantial. Login and captcha paths are exempt, because callers
	// use them before they have credentials.
	privatePath := len(call.members) > 3 && call.vocabulary.Guarded.OccurIn(dataclass.NameOf(v.Path)) &&
		!strutil.ContainsAny(strings.ToLower(v.Path), "login", "captcha")
	disclosesData := len(hits) > 0 || disclosedGrade >= dataclass.Sensitive
	if v.Anonymous && (disclosesData || modifies || privatePath) {
		v.addVulnerability(NoLogin, "")
	}
	if endpointGrade > dataclass.Public || len(hits) > 0 {
		e.trackEnumeration(&call, &v, credentials, hits)
	}
	// Personal data is a leak if it went to an anonymous or enumerating caller, in a server error, or in bulk.
	// Otherwise a list of people only lacks masking.
	_, enumerated := v.Flaws[Enumerable]
	if v.Anonymous || enumerated || c.status >= 500 || tally.People() >= minBulkPeople {
		v.Leaked = tally
	} else if tally.People() >= minListPeople {
		v.addVulnerability(Unmasked, "")
	}
	return v
}

// disclosedPersonalData returns the personal identifiers in the response, except those that the caller sent. It returns
// nil if they are only a few phone numbers in prose, such as the contacts in a public announcement.
func (pc *parsedCall) disclosedPersonalData() []personal.Hit {
	text := personal.Plain(pc.response.body) // decodes the character encoding and escapes, and simplifies markup
	hits := slices.DeleteFunc(personal.Find(text), func(h personal.Hit) bool {
		return slices.ContainsFunc(pc.parameters, func(f field) bool { return strings.EqualFold(f.value, h.Value) })
	})
	// isMemberValue reports whether a hit begins a JSON or XML value, rather than appearing within prose.
	isMemberValue := func(h personal.Hit) bool {
		before := bytes.TrimRight(text[:h.From], " +")
		return bytes.HasSuffix(before, []byte(`"`)) || bytes.HasSuffix(before, []byte(`":`)) ||
			bytes.HasSuffix(before, []byte(">"))
	}
	// Serious reports whether there is an identity card, bank card or passport number, or a list of phone numbers.
	if personal.Count(hits).Serious() {
		return hits
	}
	// A few phone numbers count only if they are values in a structured response.
	if len(pc.members) > 0 && slices.ContainsFunc(hits, isMemberValue) {
		return hits
	}
	return nil
}

// classifyResponse adds the data classes of the response's members to v.Labels. For API responses, it examines only a
// sample. tally counts the personal identifiers in the response.
//
// endpointGrade is the highest grade that the endpoint is known to return. disclosedGrade is the highest grade of
// unmasked personal data in this response. It is 0 unless the response also shows a person's name.
func (e *Evaluator) classifyResponse(
	scheme *dataclass.Scheme, call *parsedCall, v *Verdict, tally personal.Tally,
) (endpointGrade, disclosedGrade int) {
	if !v.IsAPI {
		v.Labels = scheme.LabelsOf(tally)
		return 0, 0
	}
	key := hash(v.Endpoint)
	history := e.endpoints.get(key)
	hasPersonName := false
	history.responses++
	// Besides the sample, classify any response with personal data while the endpoint has no grade yet.
	sampled := history.responses <= initialSampleSize || history.responses%sampleInterval == 0
	needsGrade := tally != nil && history.grade == 0
	if sampled || needsGrade {
		call.members = call.response.fields(fieldsMax)
		for _, column := range columnsOf(call.members) {
			label := scheme.Classify(column)
			class := scheme.Class(label.Class)
			// Skip members without a class, and matches inside free text unless the response has personal identifiers.
			if class == nil || (label.Basis == dataclass.InText && tally == nil) {
				continue
			}
			v.Labels = append(v.Labels, label)
			history.grade = max(history.grade, class.Grade)
			// Form is the format of a class's values. A "*" shows that the name is masked.
			if !hasPersonName && class.Form == "name" {
				hasPersonName = !strings.Contains(column.Values[0], "*")
			}
			// Count personal data that has no fixed format, unless its values are Protected (masked, hashed or
			// encrypted). Identifiers with a format are counted in tally.
			if class.Form == "" && class.Category == dataclass.Personal && label.Basis != dataclass.Protected {
				disclosedGrade = max(disclosedGrade, class.Grade)
			}
		}
	}
	e.endpoints.put(key, history)
	if !hasPersonName {
		disclosedGrade = 0
	}
	return history.grade, disclosedGrade
}

// columnsOf groups the values of members by name. A name that is empty or is itself personal data becomes the wildcard.
func columnsOf(members fields) (columns []dataclass.Column) {
	index := map[string]int{}
	for _, m := range members {
		nameIsPersonalData := personal.IsName([]byte(m.name)) || strings.Contains(m.name, "@") ||
			personal.Redact(m.name) != m.name
		if nameIsPersonalData || m.name == "" {
			m.name = wildcard // an object keyed by person
		}
		if i, ok := index[m.name]; ok {
			columns[i].Values = append(columns[i].Values, m.value)
		} else if len(columns) < columnsMax && m.value != "" {
			index[m.name] = len(columns)
			columns = append(columns, dataclass.Column{Name: m.name, Values: []string{m.value}})
		}
	}
	return columns
}

// trackEnumeration records the numeric parameter values with which a caller has fetched records, and reports Enumerable
// in v if they form a sequence. A caller is identified by both address and credentials, because all callers behind a
// proxy share one address.
func (e *Evaluator) trackEnumeration(call *parsedCall, v *Verdict, credentials string, hits []personal.Hit) {
	responseHash := hash(string(call.response.body))
	tracked := 0
	if len(hits) > 0 {
		// A response with personal data is identified by its first and last identifier, whatever else in it varies.
		responseHash = hash(hits[0].Value, hits[len(hits)-1].Value)
	}
	for _, p := range call.parameters {
		stem, number, ok := splitCounter(p.value) // SB2024000117 has the stem "SB" and the number 2024000117
		// Skip values that do not end in a number, unnamed parameters, paging parameters, and parameters beyond the
		// limit. p.words is the parameter's name split into words.
		if !ok || p.words == "" || call.vocabulary.Paging.OccurIn(p.words) || tracked == maxTrackedParameters {
			continue
		}
		tracked++
		key := hash(v.Endpoint, call.Client.Addr().String(), credentials, p.name, stem)
		sequence := e.accesses.get(key).add(access{number: number, responseHash: responseHash, at: call.Time})
		e.accesses.put(key, sequence)
		if sequence.isEnumeration() {
			v.addVulnerability(Enumerable, p.name)
		}
	}
}
