package api

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/node/auth/audit"
	"fengsui/node/infra/i18n"
)

// RouteTranslations translates messages that the node has sent inside other answers.
const RouteTranslations = Prefix + "/translations"

const (
	headerLanguage      = "Accept-Language"
	translationBytesMax = 128 << 10
)

// preferredLanguage returns the supported language that an Accept-Language header rates highest. found is false if the
// header accepts no supported language.
func preferredLanguage(header string) (best i18n.Language, found bool) {
	bestWeight := 0.0
	for item := range strings.SplitSeq(header, ",") {
		tag, parameter, _ := strings.Cut(item, ";")
		weight := 1.0
		if q, ok := strings.CutPrefix(strings.ToLower(strings.TrimSpace(parameter)), "q="); ok {
			weight, _ = strconv.ParseFloat(q, 64) // a malformed weight counts as 0
		}
		if language, ok := i18n.Parse(strings.TrimSpace(tag)); ok && weight > bestWeight {
			best, bestWeight = language, weight
		}
	}
	return best, bestWeight > 0
}

// Localized adds the message's id, its parameters and its translation to the problems (error responses) that next
// writes, for callers that send Accept-Language. It works on the finished response. It therefore also covers requests
// that are refused before they reach the router, and stored responses that are replayed for a repeated Idempotency-Key.
func Localized(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if language, found := preferredLanguage(r.Header.Get(headerLanguage)); found {
			writer := &localizedWriter{ResponseWriter: w, printer: i18n.Printer{Language: language}}
			w = writer
			r = r.WithContext(context.WithValue(r.Context(), localizedWriterKey{}, writer))
		}
		next.ServeHTTP(w, r)
	})
}

type localizedWriter struct {
	http.ResponseWriter
	printer i18n.Printer
	// problem is the problem that is about to be written, or nil for a replayed answer. It is atomic because a call
	// with an idempotency key runs in a goroutine of its own.
	problem atomic.Pointer[Problem]
}

// localizedWriterKey is the context key of the request's localizedWriter.
type localizedWriterKey struct{}

// passProblemToWriter passes p to the localizedWriter behind w, if there is one, before p is written. The writer needs
// p's format string and arguments, which the encoded problem lacks.
func passProblemToWriter(w http.ResponseWriter, p *Problem) {
	for {
		switch writer := w.(type) {
		case *localizedWriter:
			writer.problem.Store(p)
			return
		case interface{ Unwrap() http.ResponseWriter }:
			w = writer.Unwrap()
		default:
			return
		}
	}
}

// passProblemsToWriter is a huma transformer that passes a handler's problem to the request's localizedWriter. It finds
// the writer in the context, because a call with an idempotency key writes to a buffer instead.
func passProblemsToWriter(ctx huma.Context, _ string, v any) (any, error) {
	p, isProblem := v.(*Problem)
	writer, isLocalized := ctx.Context().Value(localizedWriterKey{}).(*localizedWriter)
	if isProblem && isLocalized {
		writer.problem.Store(p)
	}
	return v, nil
}

// identify returns the id and the parameters of a problem's message. A problem from Problemf carries them. They are
// recovered from the text only for a replayed answer and for a problem that passes on another error's message.
func (w *localizedWriter) identify(detail string) (i18n.Parsed, bool) {
	if p := w.problem.Load(); p != nil && p.Message == detail {
		if parsed, ok := i18n.Identify(p.format, p.args...); ok {
			return parsed, true
		}
	}
	return i18n.Match(detail)
}

// Write implements http.ResponseWriter. A problem is always written in one piece.
func (w *localizedWriter) Write(b []byte) (int, error) {
	var d problemDocument
	if w.Header().Get("Content-Type") != problemType || json.Unmarshal(b, &d) != nil {
		return w.ResponseWriter.Write(b)
	}
	if m, ok := w.identify(d.Detail); ok {
		d.MessageID = m.ID
		d.Params = m.Params
	}
	if w.printer.Language == i18n.Chinese {
		d.DetailZH = w.printer.Message(d.Detail)
		// With CodeDenied, the hint names the failed login step for programs to read, so it is not translated.
		if d.Code != CodeDenied {
			d.HintZH = w.printer.Message(d.Hint)
		}
	}
	if err := json.NewEncoder(w.ResponseWriter).Encode(d); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Unwrap lets http.ResponseController reach the connection.
func (w *localizedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// translateAudit adds Chinese translations to a page of audit entries, for callers that request Chinese.
func translateAudit(ctx huma.Context, _ string, v any) (any, error) {
	lines, ok := v.([]AuditLine)
	if !ok {
		return v, nil
	}
	if language, _ := preferredLanguage(ctx.Header(headerLanguage)); language != i18n.Chinese {
		return v, nil
	}
	for i := range lines {
		l := &lines[i]
		l.ZH = &AuditText{
			Object:  audit.ChineseObject(l.Object),
			Name:    audit.ChineseName(l.Actor, l.Name),
			Refused: audit.ChineseRefusal(l.Refused),
		}
		l.ZH.Action, l.ZH.Detail = audit.ChineseAction(l.Kind, l.Action)
	}
	return lines, nil
}

// Messages is a list of the node's messages, or of their translations in the same order.
type Messages struct {
	Messages []string `json:"messages" maxItems:"200"`
}

func languageRoutes(r *Router) {
	type request struct {
		Language string `header:"Accept-Language" doc:"zh for Chinese"`
		Body     Messages
	}
	Handle(r, "node", Operation{
		Method:   "POST",
		Path:     RouteTranslations,
		ID:       "translate",
		ReadOnly: true,
		// The route is also available while the caller's session is locked.
		AllowLocked: true,
		BodyMax:     translationBytesMax,
		Summary:     "Translate messages of the node; unknown ones come back unchanged",
	}, func(_ context.Context, in *request) (Messages, error) {
		language, _ := preferredLanguage(in.Language)
		out := Messages{Messages: make([]string, len(in.Body.Messages))}
		for i, text := range in.Body.Messages {
			out.Messages[i] = i18n.Printer{Language: language}.Message(text)
		}
		return out, nil
	})
}
