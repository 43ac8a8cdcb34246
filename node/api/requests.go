package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
)

// Request is an approval request: an API call that is held back until an approver has agreed to it. An approver is a
// user with the right user.RightRoles. The route summaries call the approver the "second person".
type Request struct {
	Number      uint32         `json:"number"`
	Operation   string         `json:"operation"` // its operation id in the OpenAPI document
	State       approval.State `json:"state" enum:"waiting,agreed,declined,withdrawn,done,failed,lapsed"`
	Requested   Signature      `json:"asked"`
	Decided     *Signature     `json:"decided,omitempty"`
	Until       time.Time      `json:"until"` // expiry time
	Reason      string         `json:"why,omitempty"`
	Remark      string         `json:"remark,omitempty"` // why it was declined or failed
	Call        *approval.Call `json:"call,omitempty"`   // omitted in lists
	AccountName string         `json:"whom,omitempty"`   // the account that the call concerns; omitted in lists

	Offline *approval.OfflineApproval `json:"offline,omitempty" doc:"the approval that the requester has recorded"`
	// MayRecordApproval is omitted in lists.
	MayRecordApproval bool `json:"may_record_approval,omitempty" doc:"it is the caller's, and no other account can approve it"`
}

// Signature records who made a request or decided on it, and when. It is not a cryptographic signature.
type Signature struct {
	Number uint32      `json:"number"` // account number; 0 for the node's operator
	Name   string      `json:"name"`
	Roles  []user.Role `json:"roles,omitempty"`
	At     time.Time   `json:"at"`
}

// Remark is the comment that a user enters when agreeing to, declining, explaining or withdrawing a request.
type Remark struct {
	Text string `json:"text,omitempty" maxLength:"500"`
}

// requireApproval is middleware that holds back a call until an approver has agreed, if the site's rules require that.
// The node's operator holds the site's keys and needs no approval.
func (ro *Router) requireApproval(ctx huma.Context, next func(huma.Context)) {
	o := OperationOf(ctx)
	caller := CallerOf(ctx.Context())
	if o.Approval == "" || caller.Session == nil || ro.Core.Requests == nil {
		next(ctx)
		return
	}
	r, w := humago.Unwrap(ctx)
	body, _ := r.Body.(bufferedBody)
	// A call from executeApproved must use up its approval even if the site's rules no longer require one.
	if !isApprovedCall(ctx.Context()) && !ro.needsApproval(o, caller, body.content) {
		next(ctx)
		return
	}
	call := approval.Call{
		Operation:        o.ID,
		Method:           r.Method,
		Target:           r.URL.RequestURI(),
		Body:             body.content,
		From:             caller.From.String(),
		RequesterRepeats: o.RequesterRepeats || o.NodeLocal,
		BodyVaries:       o.BodyVaries,
	}
	if call.RequesterRepeats { // the repeated call must match, although its relative times have moved
		typed := typedRequestOf(ctx)
		call.Target = typed.target
		call.Body = typed.body
	}
	if o.NodeLocal {
		call.Node = ro.Core.NodeName
	}
	// If this call has been approved, use up the approval. Otherwise file a request for it.
	number, agreed, err := ro.Core.Requests.ClaimOrRequest(ctx.Context(), caller.Session.Account.Number, call)
	if err == nil && !agreed {
		err = Problemf(CodeApprovalPending, "wait for a security administrator to approve or reject it within a day",
			"request %d waits for approval", number)
	}
	if err != nil {
		// accountProblem converts the errors of the account services to a Problem, the API's form of an error.
		Refuse(w, ro.Problem(ctx.Context(), o.ID, accountProblem(err)))
		return
	}
	// Using up the approval marked the request as done. If the call fails, record that instead.
	if p := callAndCaptureProblem(ctx, next); p != nil {
		if err := ro.Core.Requests.Transition(ctx.Context(), number, approval.Failed, p.Message); err != nil {
			ro.Log.WarnContext(ctx.Context(), "a request is still marked as done although its call failed",
				"request", number,
				"error", err)
		}
	}
}

func (ro *Router) needsApproval(o *Operation, caller *Caller, body []byte) bool {
	rules := ro.Core.Users.Rules()
	if !rules.NeedsApprovalFor(&caller.Session.Account, o.Approval) && !rules.NeedsApproval(o.OrApproval) {
		return false
	}
	if o.ApprovalIf == nil {
		return true
	}
	holds, err := o.ApprovalIf.Holds(body)
	return holds || err != nil // a call whose effect is unknown may have the one in question
}

// callAndCaptureProblem runs next and returns the problem that it responded with, or nil.
func callAndCaptureProblem(ctx huma.Context, next func(huma.Context)) *Problem {
	r, w := humago.Unwrap(ctx)
	recorder := &problemRecorder{ResponseWriter: w}
	next(humago.NewContext(ctx.Operation(), r.WithContext(ctx.Context()), recorder))
	return recorder.problem()
}

// problemRecorder passes a response through, and keeps the beginning of it if it is an error.
type problemRecorder struct {
	http.ResponseWriter
	status    int
	errorBody []byte
}

const errorBodyBytesMax = 2 << 10

// WriteHeader implements http.ResponseWriter.
func (r *problemRecorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (r *problemRecorder) Write(b []byte) (int, error) {
	if r.status >= http.StatusBadRequest {
		r.errorBody = append(r.errorBody, b[:min(len(b), errorBodyBytesMax-len(r.errorBody))]...)
	}
	return r.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (r *problemRecorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

func (r *problemRecorder) problem() *Problem {
	if r.status < http.StatusBadRequest {
		return nil
	}
	p := &Problem{}
	if json.Unmarshal(r.errorBody, p) != nil {
		p = Problemf(CodeRefused, "", "%s", strings.ToLower(http.StatusText(r.status)))
	}
	return p
}

type approvedCallKey struct{}

func isApprovedCall(ctx context.Context) bool { return ctx.Value(approvedCallKey{}) != nil }

// executeApproved makes an approved call on behalf of its requester, unless the requester has to repeat it. The call
// passes through the normal middleware, so rights that the requester has since lost no longer apply.
func (ro *Router) executeApproved(ctx context.Context, r *Request) error {
	stored, err := ro.Core.Requests.Call(r.Number) // r.Call lacks the secrets
	if err != nil || !stored.IsAutomaticAt(ro.Core.NodeName) {
		return err
	}
	session, err := ro.Core.Users.OnBehalf(r.Requested.Number, stored.From)
	if err != nil {
		return err
	}
	from, _ := netip.ParseAddr(stored.From) // a missing address gives the zero Addr
	ctx = context.WithValue(context.WithoutCancel(ctx), approvedCallKey{}, true)
	ctx = ro.Core.Recorder.WithUserActor(WithCaller(ctx, &Caller{Session: session, From: from}), session)
	call, err := http.NewRequestWithContext(ctx, stored.Method, stored.Target, bytes.NewReader(stored.Body))
	if err != nil {
		return fmt.Errorf("carry out request %d: %w", r.Number, err)
	}
	call.Header.Set("Content-Type", "application/json")
	w := &problemRecorder{ResponseWriter: newRecording()}
	ro.Huma.Adapter().ServeHTTP(w, call)
	if p := w.problem(); p != nil {
		return Problemf(CodeRefused, p.Hint, "request %d was approved, but could not be carried out: %s", r.Number,
			p.Message)
	}
	return nil
}

func requestRoutes(router *Router) {
	const tag = "requests"
	offlineApprovalRoute(router, tag)
	// NeedsSetupDone admits only users who have chosen their own password and set up a second factor. OwnAccount marks
	// a route that concerns the caller's own account.
	Handle(router, tag, Operation{
		Method:         "GET",
		Path:           RouteApprovalRequests,
		ID:             "requests",
		NeedsSetupDone: true,
		Summary:        "Calls that take a second person: one's own, and all for who decides or audits",
	}, func(ctx context.Context, _ *NoInput) ([]Request, error) {
		// List the caller's own requests. Approvers and auditors see all requests.
		all, err := router.Core.Requests.Requests()
		out := []Request{}
		for _, r := range all {
			if canSeeRequest(CallerOf(ctx), r) {
				out = append(out, router.requestOf(r))
			}
		}
		return out, err
	})
	// The next route returns one approval request, including the call that is held back.
	type pathNumber struct {
		Number uint32 `path:"number"`
	}
	Handle(router, tag, Operation{
		Method:         "GET",
		Path:           RouteApprovalRequest,
		ID:             "request",
		NeedsSetupDone: true,
		Summary:        "One of them, with the call itself",
	}, func(ctx context.Context, in *pathNumber) (Request, error) {
		return router.loadRequest(ctx, in.Number)
	})
	type transitionInput struct {
		Number uint32 `path:"number"`
		Body   Remark
	}
	// Register one route for each state transition. An approver may agree to a request or decline it. The requester may
	// explain or withdraw it. "explain" only adds the requester's reason, so the request keeps waiting.
	for _, transition := range []struct {
		verb string
		to   approval.State
		o    Operation
	}{
		{
			"agree",
			approval.Agreed,
			Operation{
				Need:            user.RightRoles,
				NeedsRecentAuth: true,
				Summary:         "Be the second person; the call is made at once unless who asked has to fetch its answer",
			},
		},
		{"decline", approval.Declined, Operation{Need: user.RightRoles, Summary: "Turn a request down"}},
		{
			"explain",
			approval.Waiting,
			Operation{OwnAccount: true, NeedsSetupDone: true, Summary: "Tell the second person why"},
		},
		{
			"withdraw",
			approval.Withdrawn,
			Operation{OwnAccount: true, NeedsSetupDone: true, Summary: "Take one's own request back"},
		},
	} {
		transition.o.Method = "POST"
		transition.o.Path = RouteApprovalRequest + "/" + transition.verb
		transition.o.ID = transition.verb + "-request"
		Handle(router, tag, transition.o, func(ctx context.Context, in *transitionInput) (Request, error) {
			// Only a person may approve a request, so a session that uses an API token is refused.
			session := CallerOf(ctx).Session
			usesToken := session != nil && session.TokenName != ""
			if transition.to == approval.Agreed && usesToken {
				return Request{}, Problemf(CodeRefused, "log in to the console", "a program cannot approve a request")
			}
			r, err := router.loadRequest(ctx, in.Number)
			if err == nil {
				err = router.Core.Requests.Transition(ctx, in.Number, transition.to, in.Body.Text)
			}
			if err == nil && transition.to == approval.Agreed {
				err = router.executeApproved(ctx, &r)
			}
			if err != nil {
				return Request{}, accountProblem(err)
			}
			return router.loadRequest(ctx, in.Number)
		})
	}
}

// canSeeRequest reports whether the caller is an approver, an auditor or the requester.
func canSeeRequest(caller *Caller, r approval.Request) bool {
	return caller.HasRight(user.RightRoles) || caller.HasRight(user.RightAudit) ||
		caller.Session.Account.Number == r.Requester
}

func (ro *Router) loadRequest(ctx context.Context, number uint32) (Request, error) {
	r, err := ro.Core.Requests.Request(number)
	// A request that the caller may not see is reported as unknown.
	if err != nil || !canSeeRequest(CallerOf(ctx), r) {
		return Request{}, accountProblem(cmp.Or(err, approval.ErrUnknown))
	}
	out := ro.requestOf(r)
	out.MayRecordApproval, err = ro.mayRecordApproval(CallerOf(ctx), r)
	if err != nil {
		return Request{}, accountProblem(err)
	}
	call, err := ro.Core.Requests.Call(number)
	session := CallerOf(ctx).Session
	if err == nil && (session == nil || session.Account.Number != r.Requester) {
		call, err = call.WithoutSecrets()
	}
	// If the call concerns an account, find the account's name. The resolver expects the form "user NUMBER", as in the
	// audit log, so the prefix of the call's path is replaced with "user ".
	auditObject := strings.Replace(call.Target, RouteUsers+"/", "user ", 1)
	resolveName := ro.Core.Users.AuditNameResolver()
	out.AccountName = resolveName(auditObject)
	out.Call = &call
	return out, accountProblem(err)
}

func (ro *Router) requestOf(r approval.Request) Request {
	signatureOf := func(number uint32, at time.Time) *Signature {
		a, _ := ro.Core.Users.Account(number) // the operator has no account
		return &Signature{Number: number, Name: cmp.Or(a.FullName, a.Name, "operator"), Roles: a.Roles, At: at}
	}
	out := Request{
		Number:    r.Number,
		Operation: r.Operation,
		State:     r.State,
		Requested: *signatureOf(r.Requester, r.Asked),
		Until:     r.Expires,
		Reason:    r.Justification,
		Remark:    r.Remark,
		Offline:   r.Offline,
	}
	if !r.Decided.IsZero() {
		out.Decided = signatureOf(r.Decider, r.Decided)
	}
	if r.Offline != nil {
		out.Decided = &Signature{Name: r.Offline.By, At: r.Offline.At}
	}
	return out
}

// Requests lists the calls that need an approver, newest first.
func (c *Client) Requests(ctx context.Context) ([]Request, error) {
	return Get[[]Request](ctx, c, RouteApprovalRequests, nil)
}

// Request returns one approval request, including its call.
func (c *Client) Request(ctx context.Context, number string) (Request, error) {
	return Get[Request](ctx, c, FillRoute(RouteApprovalRequest, number), nil)
}

// DecideRequest decides on a request. verb is "agree" or "decline".
func (c *Client) DecideRequest(ctx context.Context, number, verb, remark string) (Request, error) {
	return Post[Request](ctx, c, FillRoute(RouteApprovalRequest, number)+"/"+verb, Remark{remark})
}

// offlineApprovalRoute lets a site's only security administrator record an approval that was given on paper or by
// telephone. Such a person could otherwise not even lift the requirement of an approval.
func offlineApprovalRoute(router *Router, tag string) {
	type input struct {
		Number uint32 `path:"number"`
		Body   approval.OfflineApproval
	}
	Handle(router, tag, Operation{
		Method:          "POST",
		Path:            RouteApprovalRequest + "/record-approval",
		ID:              "record-request-approval",
		Need:            user.RightRoles,
		OwnAccount:      true,
		NeedsRecentAuth: true,
		Summary:         "Record a paper or telephone approval of one's own request, if no other account can approve it",
	}, func(ctx context.Context, in *input) (Request, error) {
		r, err := router.loadRequest(ctx, in.Number)
		if err != nil {
			return Request{}, err
		}
		if err := router.recordOfflineApproval(ctx, &r, in.Body); err != nil {
			return Request{}, accountProblem(err)
		}
		return router.loadRequest(ctx, in.Number)
	})
}

func (ro *Router) recordOfflineApproval(ctx context.Context, r *Request, given approval.OfflineApproval) error {
	if r.State != approval.Waiting {
		return Problemf(CodeConflict, "", "request %d is %s", r.Number, r.State)
	}
	if !r.MayRecordApproval {
		return Problemf(CodeRefused, "", "another security administrator has an account here, and must approve in person")
	}
	account := CallerOf(ctx).Session.Account
	if err := given.Normalize(time.Now(), account.Name, account.FullName); err != nil {
		return Problemf(CodeBadRequest, "", "%v", err)
	}
	if err := ro.Core.Requests.AgreeOffline(ctx, r.Number, given); err != nil {
		return err
	}
	ro.Core.Recorder.RecordApproval(ctx, approval.AuditObject(r.Number), given)
	return ro.executeApproved(ctx, r)
}

// mayRecordApproval reports whether the request is the caller's own, still waits, and has nobody to approve it.
func (ro *Router) mayRecordApproval(caller *Caller, r approval.Request) (bool, error) {
	isRequester := caller.Session != nil && caller.Session.Account.Number == r.Requester
	if !isRequester || r.State != approval.Waiting || !caller.HasRight(user.RightRoles) {
		return false, nil
	}
	others, err := ro.Core.Users.OtherActiveAccounts(r.Requester)
	if err != nil {
		return false, err
	}
	return !slices.ContainsFunc(others, func(a user.Account) bool { return a.HasRight(user.RightRoles) }), nil
}
