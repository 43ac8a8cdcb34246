package push

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"fengsui/capture/logs"
)

// These are the kinds under which a sender's refused requests are counted. The sample for each kind holds the method,
// the path, the status and the reason.
const (
	KindToken    = "token"
	KindPath     = "unknown path"
	KindRequest  = "request"
	KindDeferred = "deferred" // the sender is asked to retry
)

// kindTooLong is the kind under which oversized documents are counted.
const kindTooLong = "longer than 1 MiB"

var (
	errToken = errors.New(
		"a token is wanted: send one of tokens_file as bearer token, password, API key or Splunk token")
	errPath = errors.New("there is nothing at this address; logs go to /, /_bulk, /INDEX/_doc, /loki/api/v1/push, /v1/logs or /services/collector")
)

// refuse counts a rejected request and writes the error response. Senders discard data after a 4xx status other than
// 429, so temporary failures get 503.
func refuse(w http.ResponseWriter, r *http.Request, from *logs.Sender, err error) {
	code := http.StatusServiceUnavailable
	kind := KindDeferred
	switch {
	case errors.Is(err, errToken):
		code = http.StatusUnauthorized
		kind = KindToken
	case errors.Is(err, errPath):
		code = http.StatusNotFound
		kind = KindPath
	case errors.Is(err, logs.ErrFull):
		code = http.StatusTooManyRequests
	case errors.Is(err, errTooLarge):
		code = http.StatusRequestEntityTooLarge
		kind = KindRequest
	case errors.Is(err, errMalformed):
		code = http.StatusBadRequest
		kind = KindRequest
	}
	if kind == KindDeferred {
		w.Header().Set("Retry-After", retryAfter)
	}
	// The sample omits the query, which may hold a token.
	from.Malformed(kind, fmt.Appendf(nil, "%.10s %.80s: %d %v", r.Method, r.URL.EscapedPath(), code, err), time.Now())
	// Without this header, official Elasticsearch clients report a wrong product instead of the reason.
	w.Header().Set("X-Elastic-Product", "Elasticsearch")
	text := err.Error()
	if kind == KindPath {
		text = fmt.Sprintf(`{"error":%q}`, text)
	}
	http.Error(w, text, code)
}
