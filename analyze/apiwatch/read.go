package apiwatch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/dataclass"
)

const (
	fieldsMax   = 2000 // per request or response
	nameMax     = 64
	valueMax    = 1024
	segmentsMax = 10
	wildcard    = "{id}"
)

// field is a parameter of a request or a member of a response.
type field struct {
	name, value string
	// words is the name split into words, for matching against a vocabulary.
	words dataclass.Name
	inURL bool
	depth int // nesting depth in JSON
}

type fields []field

// add appends f with its value truncated to valueMax. It drops f if the list is full or the name is too long.
func (fi *fields) add(f field) {
	if len(*fi) < fieldsMax && len(f.name) <= nameMax {
		f.value = f.value[:min(len(f.value), valueMax)]
		f.words = dataclass.NameOf(f.name)
		*fi = append(*fi, f)
	}
}

func (fi *fields) addQuery(query string, inURL bool) {
	for pair := range strings.SplitSeq(query, "&") {
		if name, value, ok := strings.Cut(pair, "="); ok {
			fi.add(field{name: unescape(name), value: unescape(value), inURL: inURL})
		}
	}
}

func unescape(s string) string {
	if plain, err := url.QueryUnescape(s); err == nil {
		return plain
	}
	return s
}

// addJSON adds the scalar values in body until the list has limit fields. It parses as much of body as it can, because
// sensors keep only the beginning of a long body.
func (fi *fields) addJSON(body []byte, limit int) {
	type level struct {
		name    string
		object  bool // an object, not an array
		haveKey bool // name is the key of the value that comes next
	}
	const maxDepth = 64
	decoder := json.NewDecoder(bytes.NewReader(body))
	stack := []level{{}} // the open objects and arrays, above a level for the document itself
	decoder.UseNumber()
	for len(*fi) < limit && len(stack) < maxDepth {
		token, err := decoder.Token()
		if err != nil {
			return
		}
		top := &stack[len(stack)-1]
		switch delim, _ := token.(json.Delim); {
		case delim == '}' || delim == ']':
			stack = stack[:len(stack)-1]
		case top.object && !top.haveKey:
			// The token is the key of the object's next member.
			key, isString := token.(string)
			top.name = key
			top.haveKey = isString
		case delim != 0:
			top.haveKey = false
			// An object or an array begins. The elements of an array take the name of the array.
			stack = append(stack, level{name: top.name, object: delim == '{'})
		default:
			top.haveKey = false
			// The token is a scalar value. Nulls are skipped.
			if token != nil {
				fi.add(field{name: top.name, value: fmt.Sprint(token), depth: len(stack) - 1})
			}
		}
	}
}

func (fi *fields) addXML(body []byte, limit int) {
	decoder := xml.NewDecoder(bytes.NewReader(body))
	name := ""
	// The body has already been converted to UTF-8, so ignore the character set that it declares.
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for token, err := decoder.RawToken(); err == nil && len(*fi) < limit; token, err = decoder.RawToken() {
		switch t := token.(type) {
		case xml.StartElement:
			name = t.Name.Local
		case xml.CharData:
			if value := bytes.TrimSpace(t); len(value) > 0 {
				fi.add(field{name: name, value: string(value)})
			}
		}
	}
}

func (fi *fields) addMultipart(body []byte, boundary string) {
	reader := multipart.NewReader(bytes.NewReader(body), boundary)
	for part, err := reader.NextPart(); err == nil; part, err = reader.NextPart() {
		if value, err := io.ReadAll(io.LimitReader(part, valueMax)); err == nil && part.FileName() == "" {
			fi.add(field{name: part.FormName(), value: string(value)})
		}
	}
}

// fields returns up to limit fields of the body. JSON is recognised by its first byte, because many applications send
// it as text/html or as a form.
func (m *message) fields(limit int) (list fields) {
	kind, parameters, _ := mime.ParseMediaType(m.headers["content-type"])
	// decodeBody converts the body to UTF-8.
	switch body := bytes.TrimLeft(decodeBody(m.body), " \t\r\n\ufeff"); {
	case len(body) == 0:
		return nil
	case body[0] == '{' || body[0] == '[':
		list.addJSON(body, limit)
	case strings.HasSuffix(kind, "xml") && !strings.Contains(kind, "html"):
		list.addXML(body, limit)
	case kind == "multipart/form-data":
		list.addMultipart(m.body, parameters["boundary"])
	case kind == "application/x-www-form-urlencoded":
		list.addQuery(string(body), false /* inURL */)
	}
	return list
}

// route returns the path as a template, in which a wildcard replaces each segment that identifies one record. For
// example, /users/123 becomes /users/{id}. It also returns all parameters of the request, including the replaced
// segments.
func (c *Call) route() (template string, parameters fields) {
	rawPath, query, _ := strings.Cut(c.uri, "?")
	if _, rest, ok := strings.Cut(rawPath, "://"); ok && rawPath[0] != '/' {
		// A request to a proxy has an absolute URL, so remove its scheme and host.
		_, rawPath, _ = strings.Cut(rest, "/")
	}
	segments := strings.Split(unescape(rawPath), "/")
	for i := range segments {
		var pathParameters string
		segments[i], pathParameters, _ = strings.Cut(segments[i], ";") // path parameters, such as ;jsessionid=…
		parameters.addQuery(pathParameters, true /* inURL */)
	}
	// Normalize the path. Segments beyond segmentsMax stay joined to the last one.
	segments = strings.SplitN(path.Clean("/"+strings.Join(segments, "/")), "/", segmentsMax+1)
	for i, s := range segments {
		if i > 0 && isVariable(s) {
			segments[i] = wildcard
			// The parameter is named after the preceding segment: /users/123.json gives users/{id} the value 123.
			parameters.add(field{
				name:  segments[i-1] + "/" + wildcard,
				value: strings.TrimSuffix(s, path.Ext(s)),
				inURL: true,
			})
		}
	}
	parameters.addQuery(query, true /* inURL */)
	return strings.Join(segments, "/"), slices.Concat(parameters, c.request.fields(fieldsMax))
}

// isVariable reports whether word looks like a value, which may be personal data, rather than a name chosen by a
// programmer.
func isVariable(word string) bool {
	digits := 0
	for _, c := range []byte(word) {
		if '0' <= c && c <= '9' {
			digits++
			continue
		}
		isLetter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
		allowedInName := isLetter || c == '-' || c == '_' || c == '.'
		if !allowedInName {
			return true
		}
	}
	// A name is short, has at most three digits, and does not begin with one.
	beginsWithDigit := digits > 0 && '0' <= word[0] && word[0] <= '9'
	return len(word) > 40 || digits > 3 || beginsWithDigit
}

// endpoint returns the name of the called endpoint: the method, the host and the path template. The client controls the
// Host header, so c.host is set only if the monitored API was configured by host name. Otherwise the server's address
// is used.
func (c *Call) endpoint(template string) string {
	method := c.method
	if isVariable(method) {
		method = "OTHER"
	}
	return method + " " + cmp.Or(c.host, c.Server.String()) + template
}
