package push

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"fengsui/capture/logs"
)

// The kinds under which a sender's refused requests are counted. Their samples are the method, the path, the status and the reason.
const (
	KindToken    = "token"
	KindPath     = "unknown path"
	KindRequest  = "request"
	KindDeferred = "deferred" // the sender is told to send it again
)

// kindTooLong counts single documents that were skipped.
const kindTooLong = "longer than 1 MiB"

var (
	errToken = errors.New("a token is wanted: send one of tokens_file as bearer token, password, API key or Splunk token")
	errPath  = errors.New("there is nothing at this address; logs go to /, /_bulk, /INDEX/_doc, /loki/api/v1/push, /v1/logs or /services/collector")
)

// refuse answers and counts a request that was not taken. Senders throw away what is answered with 4xx other than 429, so what may pass later is 503.
func refuse(w http.ResponseWriter, r *http.Request, from *logs.Sender, err error) {
	code, kind := http.StatusServiceUnavailable, KindDeferred
	switch {
	case errors.Is(err, errToken):
		code, kind = http.StatusUnauthorized, KindToken
	case errors.Is(err, errPath):
		code, kind = http.StatusNotFound, KindPath
	case errors.Is(err, logs.ErrFull):
		code = http.StatusTooManyRequests
	case errors.Is(err, errTooLarge):
		code, kind = http.StatusRequestEntityTooLarge, KindRequest
	case errors.Is(err, errMalformed):
		code, kind = http.StatusBadRequest, KindRequest
	}
	if kind == KindDeferred {
		w.Header().Set("Retry-After", retryAfter)
	}
	from.Malformed(kind, fmt.Appendf(nil, "%.10s %.80s: %d %v", r.Method, r.URL.EscapedPath(), code, err), time.Now()) // no query: it may hold a token
	w.Header().Set("X-Elastic-Product", "Elasticsearch")                                                               // or official clients report a wrong product instead of the reason
	text := err.Error()
	if kind == KindPath {
		text = fmt.Sprintf(`{"error":%q}`, text)
	}
	http.Error(w, text, code)
}
