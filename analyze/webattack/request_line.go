package webattack

import (
	"strings"

	"fengsui/capture/event"
)

func isPlainMethod(method string) bool {
	return !strings.ContainsFunc(method, func(r rune) bool { return (r < 'A' || r > 'Z') && r != '-' && r != '_' })
}

func isPlainVersion(version string) bool {
	return strings.Trim(strings.TrimPrefix(version, "HTTP/"), "0123456789.") == ""
}

// scanMalformedLine scans a request line whose method or version is no plain word. Servers log such a line, and those
// of devices act on it. The parser splits it at spaces, which may lie inside an exploit, so the parts are joined again.
func (s *scanner) scanMalformedLine(method, target, version string) {
	// A control character shows another protocol, or a body that was taken for a request.
	isBinary := strings.ContainsFunc(method, func(r rune) bool { return r < ' ' })
	if isPlainMethod(method) && isPlainVersion(version) || isBinary && !strings.Contains(method, "${") {
		return
	}
	s.part = partRequestLine
	s.name = ""
	joined := target
	if !isPlainVersion(version) {
		s.scanValue(version)
		s.scanValue(strings.TrimLeft(strings.TrimPrefix(version, "HTTP/"), "0123456789. "))
		joined += " " + version
	}
	if !isPlainMethod(method) {
		joined = strings.TrimSpace(method + " " + strings.TrimSuffix(joined, " /"))
		s.scanValue(method)
		s.scanValue(joined)
		s.scanTarget(method)
	}
	s.scanTarget(joined)
}

// findUnsplitRequest returns the request of an access log's line if it has no space, and so no method and no URL.
func findUnsplitRequest(e *event.Event) string {
	if e.Find(event.HTTPResponseStatusCode) == nil {
		return ""
	}
	_, rest, _ := strings.Cut(stringField(e, event.EventOriginal), `] "`)
	request, _, _ := strings.Cut(rest, `" `)
	// Escaped bytes are the start of another protocol, such as TLS.
	if strings.HasPrefix(request, `\x`) {
		return ""
	}
	return request
}
