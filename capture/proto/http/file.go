package http

import (
	"bytes"

	"fengsui/capture/file"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/internal/strutil"
)

// Files implements proto.FileCarrier. A response body counts as a file, and so does the body of a POST or PUT request
// and each file that is uploaded in a form.
func (t *Transaction) Files(dir flow.Direction) []*file.File { return t.files[dir] }

var _ proto.FileCarrier = (*Transaction)(nil)

// carriesFile reports whether the body in a direction is itself a file.
func (t *Transaction) carriesFile(dir flow.Direction) bool {
	if dir == flow.ToClient {
		return true
	}
	m := t.Request.Method
	return string(m) == "POST" || string(m) == "PUT"
}

// openFile begins the file of a body.
func (t *Transaction) openFile(c *proto.Context, dir flow.Direction) *file.File {
	f := c.NewFile(dir, t.bodyName(dir))
	// Content-Range applies to any request, but to a response only with the status 206 (Partial Content).
	const statusPartialContent = 206
	if dir == flow.ToServer || t.Response.Status == statusPartialContent {
		if v := t.Side(dir).Get("content-range"); v != nil {
			first, total, ok := ContentRange(v)
			if !ok {
				t.Anomaly("range_invalid")
			}
			// The body is a piece of a larger file. Start is the offset of the piece, and Whole is the size of that
			// file.
			f.Start = first
			f.Whole = total
		}
	}
	f.Expect(t.Side(dir).ContentLength) // a size hint, so that the file's buffer is allocated only once
	t.addFile(dir, f)
	return f
}

func (t *Transaction) addFile(dir flow.Direction, f *file.File) {
	t.files[dir] = append(t.files[dir], f)
}

// bodyName returns the file name from Content-Disposition, or else the request path.
func (t *Transaction) bodyName(dir flow.Direction) []byte {
	if dir == flow.ToClient {
		if name := DispositionName(t.Response.Get("content-disposition")); len(name) > 0 {
			return t.flagLongName(name)
		}
	}
	path, _, _ := bytes.Cut(t.Request.URI, []byte{'?'})
	return t.flagLongName(path)
}

// flagLongName records an anomaly if name is too long. It returns name unchanged.
func (t *Transaction) flagLongName(name []byte) []byte {
	if len(name) > file.NameBytesMax {
		t.Anomaly("file_name_too_long")
	}
	return name
}

// DispositionName returns the file name in a Content-Disposition value (RFC 6266). It prefers the filename* parameter
// to filename, and returns nil if there is neither.
func DispositionName(v []byte) []byte {
	var plainName []byte
	for len(v) > 0 {
		var item []byte
		item, v = nextParameter(v)
		key, value, ok := bytes.Cut(item, []byte{'='})
		if !ok {
			continue
		}
		key = bytes.TrimSpace(key)
		value = bytes.TrimSpace(value)
		switch {
		case strutil.EqualFold(key, "filename*"):
			// The value has the form charset'language'name, with a percent-encoded name (RFC 8187).
			if _, rest, ok := bytes.Cut(value, []byte{'\''}); ok {
				if _, name, ok := bytes.Cut(rest, []byte{'\''}); ok {
					return decodePercent(nil, name)
				}
			}
		case strutil.EqualFold(key, "filename") && plainName == nil:
			plainName = unquote(value)
		}
	}
	return plainName
}

// nextParameter cuts at the next ";" that is not inside quotes.
func nextParameter(v []byte) (item, rest []byte) {
	quoted := false
	for i := 0; i < len(v); i++ {
		switch v[i] {
		case '\\':
			if quoted {
				i++
			}
		case '"':
			quoted = !quoted
		case ';':
			if !quoted {
				return bytes.TrimSpace(v[:i]), v[i+1:]
			}
		}
	}
	return bytes.TrimSpace(v), nil
}

// unquote removes the quotes, tolerating a missing closing quote. A backslash escapes only a quote, because clients
// send Windows paths unescaped.
func unquote(v []byte) []byte {
	if len(v) == 0 || v[0] != '"' {
		return v
	}
	v = v[1:]
	if bytes.IndexByte(v, '\\') < 0 {
		name, _, _ := bytes.Cut(v, []byte{'"'})
		return name
	}
	out := make([]byte, 0, len(v))
	for i := 0; i < len(v) && v[i] != '"'; i++ {
		// A quote that is the last byte closes the value even after a backslash, as in "C:\dir\".
		if v[i] == '\\' && i+1 < len(v) && v[i+1] == '"' && i+2 < len(v) {
			i++
		}
		out = append(out, v[i])
	}
	return out
}

// ContentRange parses "bytes first-last/size" (RFC 9110 14.4). total is 0 if the size is unknown.
func ContentRange(v []byte) (first, total uint64, ok bool) {
	v = bytes.TrimSpace(v)
	if len(v) < 6 || !strutil.EqualFold(v[:5], "bytes") || v[5] != ' ' {
		return 0, 0, false
	}
	span, size, found := bytes.Cut(bytes.TrimSpace(v[6:]), []byte{'/'})
	from, to, ranged := bytes.Cut(span, []byte{'-'})
	if !found || !ranged {
		return 0, 0, false
	}
	first, ok1 := parseRangeNumber(from)
	last, ok2 := parseRangeNumber(to)
	if !ok1 || !ok2 || last < first {
		return 0, 0, false
	}
	if string(size) == "*" {
		return first, 0, true
	}
	total, ok = parseRangeNumber(size)
	if !ok || last >= total {
		return 0, 0, false
	}
	return first, total, true
}

func parseRangeNumber(b []byte) (uint64, bool) {
	b = bytes.TrimSpace(b)
	// A number of up to 18 digits cannot overflow.
	if len(b) == 0 || len(b) > 18 {
		return 0, false
	}
	n := uint64(0)
	for _, c := range b {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + uint64(c-'0')
	}
	return n, true
}
