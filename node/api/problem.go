package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/ledger"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/idempotency"
)

// Code is the machine-readable kind of a Problem. Codes are never renamed or reused.
type Code string

// Codes of problems.
const (
	CodeBadRequest  Code = "bad_request" // the request is invalid
	CodeNotFound    Code = "not_found"   // no such site, policy, job, route
	CodeConflict    Code = "conflict"    // the state forbids it
	CodeRefused     Code = "refused"     // rules of the system forbid it
	CodeTooLarge    Code = "too_large"   // over a size limit
	CodeNoQuorum    Code = "no_quorum"   // the site has no leader or no majority: read-only
	CodeUnavailable Code = "unavailable" // the service is not running
	CodeIncomplete  Code = "incomplete"  // a strict query got a partial answer
	CodeBusy        Code = "busy"        // too many calls or jobs at once
	CodeTimeout     Code = "timeout"     // the call may still take effect
	CodeInternal    Code = "internal"    // a fault in the node
	CodeNotAllowed  Code = "not_allowed" // the caller lacks the right
	CodeLogin       Code = "login"       // not logged in, or the session has ended
	CodeDenied      Code = "denied"      // wrong CAPTCHA, password or code; the hint names which
	CodeLocked      Code = "locked"      // the session needs the password or a one-time code again
	// CodeDone means that an earlier attempt with this Idempotency-Key took effect, but its response is lost.
	CodeDone        Code = "already_done"
	CodeKeyReused   Code = "key_reused"    // the Idempotency-Key belongs to another request
	CodeUntrusted   Code = "untrusted"     // client side: the node's certificate is not trusted
	CodeBadMethod   Code = "bad_method"    // the route exists, the method does not
	CodeNotRunning  Code = "not_running"   // client side: nothing answers on the socket
	CodeInterrupted Code = "interrupted"   // client side: the stream broke
	CodeUnreadable  Code = "unreadable"    // client side: this version cannot decode the response
	CodeNoSuchRoute Code = "no_such_route" // the node is of another version

	CodeApprovalPending Code = "second_person" // the call waits for an approver
	CodeFactorNeeded    Code = "factor_needed" // signing requires the session to present a second factor first
)

// Problem is the body of every answer that is not a success (RFC 9457), and the error a Client returns.
type Problem struct {
	Code    Code
	Message string // one lower-case line: the error and where it occurred
	Hint    string // advice on fixing it

	status int // HTTP status, if the code does not determine it

	// The arguments of Problemf, from which a caller that sends Accept-Language gets the message's id and parameters.
	format string
	args   []any
}

// problemDocument is the wire form of a Problem. Title and Status add nothing to the code: they are for programs that
// know only the RFC.
type problemDocument struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	Code   Code   `json:"code"`
	Hint   string `json:"hint,omitempty"`

	MessageID string   `json:"message_id,omitempty" doc:"with Accept-Language: the English format of the detail; it changes when the wording does"`
	Params    []string `json:"params,omitempty" doc:"the values in that format"`
	DetailZH  string   `json:"detail_zh,omitempty" doc:"with Accept-Language: zh"`
	HintZH    string   `json:"hint_zh,omitempty"`
}

const problemType = "application/problem+json"

// MarshalJSON implements json.Marshaler.
func (p *Problem) MarshalJSON() ([]byte, error) {
	detail := p.Message
	if len(detail) > detailBytesMax {
		detail = strings.ToValidUTF8(detail[:detailBytesMax], "") + "…"
	}
	return json.Marshal(problemDocument{
		Title:  http.StatusText(p.GetStatus()),
		Status: p.GetStatus(),
		Detail: detail,
		Code:   p.Code,
		Hint:   p.Hint,
	})
}

// UnmarshalJSON implements json.Unmarshaler.
func (p *Problem) UnmarshalJSON(b []byte) error {
	var d problemDocument
	err := json.Unmarshal(b, &d)
	*p = Problem{Code: d.Code, Message: d.Detail, Hint: d.Hint}
	return err
}

// Error returns the message, followed by the hint.
func (p *Problem) Error() string {
	if p.Hint == "" {
		return p.Message
	}
	return p.Message + " (" + p.Hint + ")"
}

// Is makes errors.Is(err, &Problem{Code: …}) compare codes.
func (p *Problem) Is(target error) bool {
	t, ok := target.(*Problem)
	return ok && t.Code == p.Code
}

// ContentType implements huma.ContentTypeFilter.
func (p *Problem) ContentType(string) string { return problemType }

// ServeHTTP responds with the problem. It is for a listener that refuses a request before it reaches the API.
func (p *Problem) ServeHTTP(w http.ResponseWriter, _ *http.Request) { Refuse(w, p) }

// Problemf builds a problem.
func Problemf(code Code, hint, format string, args ...any) *Problem {
	return &Problem{Code: code, Hint: hint, Message: fmt.Sprintf(format, args...), format: format, args: args}
}

// CodeOf returns the code of the problem in err's chain, or "" where there is none.
func CodeOf(err error) Code {
	var p *Problem
	if errors.As(err, &p) {
		return p.Code
	}
	return ""
}

// GetStatus returns the problem's HTTP status.
func (p *Problem) GetStatus() int {
	if p.status != 0 {
		return p.status
	}
	switch p.Code {
	case CodeBadRequest:
		return http.StatusBadRequest
	case CodeNotFound, CodeNoSuchRoute:
		return http.StatusNotFound
	case CodeConflict, CodeShrinks, CodeWidens, CodeDone, CodeApprovalPending:
		return http.StatusConflict
	case CodeRefused, CodeKeyReused:
		return http.StatusUnprocessableEntity
	case CodeTooLarge:
		return http.StatusRequestEntityTooLarge
	case CodeNoQuorum, CodeUnavailable, CodeIncomplete:
		return http.StatusServiceUnavailable
	case CodeBusy:
		return http.StatusTooManyRequests
	case CodeTimeout:
		return http.StatusGatewayTimeout
	case CodeNotAllowed, CodeFactorNeeded:
		return http.StatusForbidden
	case CodeLogin, CodeDenied:
		return http.StatusUnauthorized
	case CodeLocked:
		return http.StatusLocked
	case CodeBadMethod:
		return http.StatusMethodNotAllowed
	default:
		return http.StatusInternalServerError
	}
}

// convertHumaError converts huma's own validation errors, such as wrong types, unknown members and values out of range,
// into problems.
func convertHumaError(_ huma.Context, _ string, v any) (any, error) {
	m, ok := v.(*huma.ErrorModel)
	if !ok {
		return v, nil
	}
	code := CodeBadRequest
	switch m.Status {
	case http.StatusRequestEntityTooLarge:
		code = CodeTooLarge
	case http.StatusInternalServerError:
		code = CodeInternal
	}
	var messages []string
	for _, e := range m.Errors {
		messages = append(messages, strings.TrimPrefix(e.Location+": "+e.Message, ": "))
	}
	if len(messages) == 0 {
		messages = []string{m.Detail}
	}
	return &Problem{Code: code, Message: strings.Join(messages, "; "), status: m.Status}, nil
}

// StoreProblem turns the document store's errors into problems.
func StoreProblem(err error) error {
	switch {
	case errors.Is(err, docstore.ErrInvalid):
		err = Problemf(CodeBadRequest, "", "%v", err)
	case errors.Is(err, docstore.ErrUnknown):
		err = Problemf(CodeNotFound, "", "%v", err)
	case errors.Is(err, docstore.ErrChanged):
		err = Problemf(CodeConflict, "read it again, and make your change to that", "%v", err)
	case errors.Is(err, docstore.ErrFull):
		err = Problemf(CodeRefused, "", "%v", err)
	}
	return err
}

// QuorumAdvice is the hint for a site that has lost its quorum.
const QuorumAdvice = "start the missing nodes; if they run at new addresses, give those with fengsui node peers; " +
	"only if they are lost for good, stop this node and run: fengsui node recover"

// QuorumAdviceZH is QuorumAdvice in Chinese.
const QuorumAdviceZH = "启动缺少的节点；如果它们已更换地址，用 fengsui node peers 给出新地址；" +
	"只有在它们已无法恢复时，才停止本节点并执行 fengsui node recover"

// readOnlyHint returns QuorumAdvice if the site has had no leader for longer than an election takes. Otherwise it
// returns defaultHint.
func readOnlyHint(r *ledger.ReadOnly, defaultHint string) string {
	if r != nil && errors.Is(r.Err, cluster.ErrNoLeader) {
		return QuorumAdvice
	}
	return defaultHint
}

// LedgerProblem converts errors into problems that an API caller can act on. It handles the errors of the ledger (the
// site's replicated state) and of the cascade layer (the protocol between sites).
func LedgerProblem(err error) error {
	var readOnly *ledger.ReadOnly
	if errors.As(err, &readOnly) {
		return Problemf(CodeNoQuorum, readOnlyHint(readOnly, "wait, or look at: fengsui node status"), "%v", readOnly)
	}
	var wireErr *wire.Error
	// Other errors, including those about idempotency, are left for Router.Problem to convert.
	if !errors.As(err, &wireErr) || errors.Is(err, idempotency.ErrDone) ||
		errors.Is(err, idempotency.ErrOutcomeUnknown) {
		return err
	}
	if errors.Is(err, cluster.ErrLowSpace) {
		return Problemf(CodeUnavailable, "free disk space on the site's leader; no accepted data is lost", "%v",
			err)
	}
	switch wireErr.Code {
	case wire.CodeUnavailable, wire.CodeBusy:
		return Problemf(CodeNoQuorum,
			"the site has no leader or no majority now: wait, or look at: fengsui node status", "%v", err)
	case wire.CodeNotFound:
		return Problemf(CodeNotFound, "", "%v", err)
	case wire.CodeMalformed, wire.CodeQuery, wire.CodeTooLarge:
		return Problemf(CodeBadRequest, "", "%v", err)
	case wire.CodeConflict, wire.CodeNameTaken, wire.CodeStaleVersion:
		return Problemf(CodeConflict, "", "%v", err)
	case wire.CodeOutOfScope, wire.CodeForbidden, wire.CodeRevoked, wire.CodeRejected, wire.CodeIssuer:
		return Problemf(CodeRefused, "", "%v", err)
	case wire.CodeDeadline:
		return Problemf(CodeTimeout, "", "%v", err)
	}
	return err
}
