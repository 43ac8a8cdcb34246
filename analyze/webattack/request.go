package webattack

import (
	"bytes"
	"slices"
	"strings"

	"fengsui/analyze/webattack/syntax"
	"fengsui/capture/flow"
	"fengsui/capture/proto/http"
	"fengsui/internal/strutil"
)

var (
	// A Form describes the detected construct in an alert.
	formEncodedDots     = syntax.Form{EN: "a step up that is encoded to get past a filter", ZH: "经编码以绕过过滤的上级目录"}
	formUploadTraversal = syntax.Form{EN: "a name that leads out of the upload directory", ZH: "指向上传目录之外的文件名"}
	formTwoLengths      = syntax.Form{EN: "two different Content-Length values", ZH: "两个不同的 Content-Length"}
	formBothLengths     = syntax.Form{
		EN: "both Content-Length and Transfer-Encoding",
		ZH: "同时带有 Content-Length 和 Transfer-Encoding",
	}
	formDisguisedCoding = syntax.Form{EN: "a disguised Transfer-Encoding", ZH: "变形的 Transfer-Encoding"}
)

// scanRequest scans all parts of a request from captured traffic. During the scan, s.part and s.name say where the
// current value comes from. s.budgetLeft is the amount of text that may still be scanned, and scanning stops once it is
// negative.
//
// The methods in this file build on three others. s.check tests a text for the given classes of attack. s.scanValue
// tests a text as it is, and then in its decoded forms. s.decodeLayer decodes a text once and, if that changes it,
// passes the result to a callback and returns true.
func (s *scanner) scanRequest(t *http.Transaction) []finding {
	r := &t.Request
	s.begin()
	s.scanTarget(unsafeString(r.RawURI))
	s.scanMalformedLine(unsafeString(r.Method), unsafeString(r.RawURI), unsafeString(r.Protocol))
	var contentType, transferEncoding []byte
	for i := range r.Headers {
		name := unsafeString(r.Headers[i].Name)
		value := r.Headers[i].Value
		switch {
		case strings.EqualFold(name, "content-type"):
			contentType = value
		case strings.EqualFold(name, "transfer-encoding"):
			transferEncoding = value
		}
		s.scanHeaderName(name, unsafeString(value))
		s.scanHeader(name, unsafeString(value))
	}
	if transferEncoding != nil || len(t.Anomalies) > 0 {
		s.checkFraming(t, unsafeString(transferEncoding))
	}
	if body := unsafeString(r.Body.Data); body != "" {
		s.scanBody(body, unsafeString(contentType))
		if string(r.Method) == "PUT" {
			path, _, _ := bytes.Cut(r.URI, []byte{'?'})
			// A PUT request uploads its body as a file, whose name is the path.
			s.scanUpload(strings.TrimRight(unsafeString(path), "/"), body)
		}
		if r.Body.Truncated && strutil.HasPrefixFold(unsafeString(contentType), "multipart/") {
			for _, f := range t.Files(flow.ToServer) { // includes files beyond the retained part of the body
				s.scanFile(unsafeString(f.Name), unsafeString(f.Data))
			}
		}
	}
	return s.end()
}

// mayHoldLookup reports whether a token, which is normally a plain word, may hold a lookup such as ${jndi:…}.
func mayHoldLookup(token string) bool {
	return strings.IndexByte(token, '{') >= 0 || strings.IndexByte(token, '%') >= 0
}

// scanHeaderName scans the name of a header for a lookup. The parser splits a header at its first colon, which may lie
// inside ${jndi:…}, so the name and the value are joined again. A name with a space is scanned too, because it may
// be the rest of a request line that an injected line break has split.
func (s *scanner) scanHeaderName(name, value string) {
	if !mayHoldLookup(name) && !strings.Contains(name, " ") {
		return
	}
	s.part = partHeader
	s.name = ""
	// While inSecret is set, findings do not quote the scanned text, because it may hold a password or a token.
	s.inSecret = isSecretName(name)
	s.scanValue(name + ":" + value)
	s.inSecret = false
}

// scanTarget scans the undecoded target of a request line.
func (s *scanner) scanTarget(uri string) {
	path, query, _ := strings.Cut(uri, "?")
	// Strip the scheme and host from an absolute URL.
	if schemeLen := strings.Index(path, "://"); schemeLen > 0 && schemeLen <= len("https") && path[0] != '/' {
		path = path[schemeLen+len("://"):]
		// Servers log the host too, and no real one has these characters.
		if host, _, _ := strings.Cut(path, "/"); strings.ContainsAny(host, "{(`<'|") {
			s.part = partRequestLine
			s.name = ""
			s.scanValue(path)
		}
		path = path[max(0, strings.IndexByte(path, '/')):]
	}
	s.part = partPath
	s.name = ""
	// Skip ordinary paths: those with no special characters but slashes and dots, and no sign of a traversal or a
	// sensitive directory. MarksOf returns the classes of special characters in a text.
	hasSpecialChars := syntax.MarksOf(path)&^(syntax.Slash|syntax.Dot) != 0
	if hasSpecialChars || mayLeaveWebRoot(path) {
		s.scanPath(path)
	}
	s.part = partQuery
	s.scanPairs(query)
}

// mayLeaveWebRoot reports whether a path hints at a traversal, a hidden file, or a directory such as /etc or WEB-INF.
func mayLeaveWebRoot(path string) bool {
	return strings.Contains(path, "/.") || strings.Contains(path, "../") ||
		strings.Contains(path, "etc/") || strings.Contains(path, "-INF")
}

func (s *scanner) scanPath(path string) {
	s.scanValue(path)
	// Routes can take parameters from the path, as in "/item/1 and 1=1". Scan the rest of the path as a value of its
	// own, from the first segment that has a special character.
	if firstSpecial := strings.IndexAny(path, "%( +"); firstSpecial > 0 {
		if rest := path[strings.LastIndexByte(path[:firstSpecial], '/')+1:]; len(rest) < len(path) {
			s.scanURLEncoded(strings.TrimSuffix(rest, "/"))
		}
	}
	// Detect a "/../" that appears only after decoding.
	if !strings.Contains(path, "/../") && (strings.Contains(path, "%2e") || strings.Contains(path, "%2E")) {
		s.decodeLayer(layerURL, decodePath, path, func(s *scanner, decoded string) {
			if i := strings.Index(decoded, "/../"); i >= 0 {
				s.recordHit(syntax.Hit{Class: syntax.Traversal, Form: formEncodedDots, At: i}, decoded)
			}
		})
	}
}

// scanPairs scans a list of the form name=value&…. Each value is scanned by itself. A pair without a value or with an
// unusual name is also scanned as a whole, because the attack may be in the name.
func (s *scanner) scanPairs(list string) {
	for list != "" && s.budgetLeft >= 0 {
		var pair string
		pair, list, _ = strings.Cut(list, "&")
		name, value, hasValue := strings.Cut(pair, "=")
		s.name = ""
		if !hasValue || !isPlainName(name) {
			// The whole pair is scanned without a parameter name, so s.inSecret records whether it holds a secret, such
			// as a password.
			s.inSecret = isSecretName(name)
			s.scanURLEncoded(pair)
			// In "name[key]", PHP uses the bracketed part as an array key, which frameworks put into queries. Scan it
			// by itself, whether or not the brackets are percent-encoded.
			if bracket := strings.LastIndexByte(name, '['); bracket >= 0 {
				s.scanURLEncoded(strings.TrimSuffix(name[bracket+1:], "]"))
			} else if bracket = max(strings.LastIndex(name, "%5B"), strings.LastIndex(name, "%5b")); bracket >= 0 {
				s.scanURLEncoded(strings.TrimSuffix(strings.TrimSuffix(name[bracket+3:], "%5D"), "%5d"))
			}
			s.inSecret = false
		}
		if hasValue {
			s.name = name
			s.scanURLEncoded(value)
		}
	}
}

// isPlainName reports whether a parameter name is an ordinary name. Any other name is scanned together with its value,
// as in ?1'or'1'='1.
func isPlainName(name string) bool {
	for {
		i := strings.IndexByte(name, '%')
		if i < 0 {
			// A plain name may have dots, colons, non-ASCII bytes (High), and punctuation that no attack check needs
			// (Other).
			const allowedMarks = syntax.Dot | syntax.Other | syntax.High | syntax.Colon
			if syntax.MarksOf(name)&^allowedMarks != 0 {
				return false
			}
			// These substrings occur in attacks on class loaders and in prototype pollution.
			return !strings.Contains(name, "Loader") && !strings.Contains(name, "proto")
		}
		// Only brackets, '$', ':' and non-ASCII bytes may be percent-encoded. The text before the escape has no '%', so
		// the recursive call checks it with the test above. The loop then continues after the escape.
		c := parseHex(name, i+1, 2)
		mayBeEncoded := c == '[' || c == ']' || c == '$' || c == ':' || c >= 0x80
		if !isPlainName(name[:i]) || !mayBeEncoded {
			return false
		}
		name = name[i+3:]
	}
}

// scanURLEncoded scans a value that every server URL-decodes once.
func (s *scanner) scanURLEncoded(text string) {
	hasEscapes := strings.IndexByte(text, '%') >= 0 || strings.IndexByte(text, '+') >= 0
	if hasEscapes && s.decodeLayer(layerURL, decodeForm, text, (*scanner).scanValue) {
		return // the decoded text has been scanned
	}
	s.scanValue(text)
}

func (s *scanner) scanHeader(name, value string) {
	// Skip very short values. Also skip HTTP/2's :path header, which has already been scanned as the request's target.
	if len(value) < 2 || name == ":path" {
		return
	}
	s.part = partHeader
	s.name = name
	// scanUnlessKnownClean skips a value if a cache shows that an earlier scan of it found nothing.
	switch {
	case strings.EqualFold(name, "cookie"):
		s.scanUnlessKnownClean(value, (*scanner).scanCookies)
	case strings.EqualFold(name, "referer"):
		s.scanUnlessKnownClean(value, (*scanner).scanReferrer)
	case strings.EqualFold(name, "authorization"):
		s.scanUnlessKnownClean(value, (*scanner).scanCredentials)
	default:
		s.scanUnlessKnownClean(value, (*scanner).scanValue)
	}
}

func (s *scanner) scanCookies(list string) {
	s.part = partCookie
	s.name = ""
	// Check the unsplit list too, because a payload in braces may itself contain semicolons. Only the attack classes
	// JNDI, Command and Deserialization are checked, as far as they are enabled.
	if strings.Contains(list, "{") {
		s.check(list, syntax.Cookie, syntax.MarksOf(list),
			s.detector.enabled&(syntax.JNDI.Set()|syntax.Command.Set()|syntax.Deserialization.Set()))
	}
	for list != "" && s.budgetLeft >= 0 {
		var cookie string
		cookie, list, _ = strings.Cut(list, "; ")
		name, value, hasValue := strings.Cut(cookie, "=")
		s.name = name
		if !hasValue || !isPlainName(name) {
			s.name = ""
			value = cookie
		}
		if len(value) > 2 && value[0] == '"' && value[len(value)-1] == '"' {
			value = value[1 : len(value)-1]
		}
		s.scanUnlessKnownClean(value, (*scanner).scanValue)
	}
}

func (s *scanner) scanCredentials(value string) {
	scheme, token, _ := strings.Cut(value, " ")
	s.scanValue(value)
	if strings.EqualFold(scheme, "basic") {
		s.decodeLayer(layerBase64, decodeBase64, token, func(s *scanner, decoded string) {
			user, password, _ := strings.Cut(decoded, ":")
			s.scanValue(decoded)
			s.scanValue(user)
			s.scanValue(password)
		})
	} else {
		s.scanValue(token)
	}
}

// checkFraming detects requests whose length two servers could read differently (request smuggling). coding is the
// value of the Transfer-Encoding header.
func (s *scanner) checkFraming(t *http.Transaction, coding string) {
	hit := syntax.Hit{Class: syntax.Smuggling}
	s.part = partHeader
	s.name = "Transfer-Encoding"
	switch r := &t.Request; {
	case slices.Contains(t.Anomalies, "duplicate_content_length_field_in_request"):
		hit.Form = formTwoLengths
		s.name = "Content-Length"
	case !strings.Contains(strings.ToLower(coding), "chunked"):
		return // the remaining cases all concern chunked coding
	case r.Get("content-length") != nil:
		hit.Form = formBothLengths
	// HTTP/2, recognized by its :method header, forbids chunked coding. The search for "ncoding :" finds
	// "Transfer-Encoding :", with a space before the colon.
	case isDisguisedCoding(coding) || r.Get(":method") != nil || bytes.Contains(r.RawHeaders, []byte("ncoding :")):
		hit.Form = formDisguisedCoding
	default:
		return
	}
	s.recordHit(hit, "")
}

// isDisguisedCoding reports whether a list of transfer codings has an unknown coding or does not end with chunked.
func isDisguisedCoding(list string) bool {
	for {
		coding, rest, more := strings.Cut(list, ",")
		coding = strings.Trim(coding, " \t")
		if !more {
			return !strings.EqualFold(coding, "chunked")
		}
		if !strings.EqualFold(coding, "gzip") && !strings.EqualFold(coding, "deflate") &&
			!strings.EqualFold(coding, "chunked") {
			return true
		}
		list = rest
	}
}
