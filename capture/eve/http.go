package eve

import (
	"bytes"
	"strconv"

	"fengsui/capture/proto/http"
)

// appendHTTP appends the "http" object of an event in EVE JSON, Suricata's log format.
func appendHTTP(b []byte, t *http.Transaction) []byte {
	req, resp := &t.Request, &t.Response
	b = append(b, `,"http":{`...)
	if t.RequestSeen {
		b = appendString(b, "hostname", req.Host)
		if port := hostPort(req.HostRaw); port > 0 {
			b = appendUint(b, "http_port", port)
		}
		b = appendString(b, "url", req.RawURI)
		b = appendString(b, "http_user_agent", req.Get("user-agent"))
		b = appendString(b, "xff", req.Get("x-forwarded-for"))
	}
	if t.ResponseSeen {
		mediaType, _, _ := bytes.Cut(resp.Get("content-type"), []byte{';'})
		b = appendString(b, "http_content_type", bytes.TrimRight(mediaType, " \t"))
		b = appendContentRange(b, resp.Get("content-range"))
	}
	if t.RequestSeen {
		b = appendString(b, "http_refer", req.Get("referer"))
		b = appendString(b, "http_method", req.Method)
		b = appendString(b, "protocol", req.Protocol)
	}
	if t.ResponseSeen {
		if resp.Status > 0 {
			b = appendUint(b, "status", uint64(resp.Status))
			if resp.Status >= 300 && resp.Status < 400 {
				b = appendString(b, "redirect", resp.Get("location"))
			}
		}
	}
	b = appendUint(b, "length", resp.Body.Wire) // the body's size on the wire, before decoding
	return append(b, '}')
}

// hostPort returns the port in a Host header, or 0 if there is none.
func hostPort(host []byte) uint64 {
	at := bytes.LastIndexByte(host, ':')
	if at < 0 {
		return 0
	}
	insideIPv6Address := bytes.IndexByte(host[at:], ']') >= 0
	if insideIPv6Address || len(host)-at > len(":65535") {
		return 0
	}
	var n uint64
	for _, c := range host[at+1:] {
		if c < '0' || c > '9' {
			return 0
		}
		n = 10*n + uint64(c-'0')
	}
	return n
}

// appendContentRange appends a Content-Range value such as "bytes 0-99/1000", both raw and parsed.
func appendContentRange(b, v []byte) []byte {
	if len(v) == 0 {
		return b
	}
	b = beginObject(b, "content_range")
	b = appendString(b, "raw", v)
	if rest, ok := bytes.CutPrefix(v, []byte("bytes ")); ok {
		span, size, _ := bytes.Cut(bytes.TrimSpace(rest), []byte{'/'})
		from, to, _ := bytes.Cut(span, []byte{'-'})
		for _, x := range [...]struct {
			key string
			v   []byte
		}{{"start", from}, {"end", to}, {"size", size}} {
			if n, ok := parseDecimal(x.v); ok {
				b = strconv.AppendUint(appendKey(b, x.key), n, 10)
			}
		}
	}
	return append(b, '}')
}

func parseDecimal(v []byte) (n uint64, ok bool) {
	for _, c := range v {
		const overflowGuard = 1 << 59 // up to this value, another digit still fits in a uint64
		if c < '0' || c > '9' || n > overflowGuard {
			return 0, false
		}
		n = 10*n + uint64(c-'0')
	}
	return n, len(v) > 0
}
