package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/federation/cluster"
	"fengsui/federation/ledger"
	"fengsui/node/api/typedfield"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/storage/idempotency"
)

// Prefix is the path prefix of every route of version 1.
const Prefix = "/api/v1"

// Router describes and serves the API for all listeners. It uses the huma library, which generates the OpenAPI
// document. Every error response is a Problem (RFC 9457).
type Router struct {
	Huma huma.API
	Core Core
	Log  *slog.Logger

	Mux *http.ServeMux // for routes outside the OpenAPI document

	// AdmitPlatform authenticates the third-party platforms that call the operations marked Platform.
	AdmitPlatform func(ctx huma.Context, next func(huma.Context))

	idempotencyCache attemptCache
	// describesResponses is set only for the OpenAPI document. Serving does not need the schemas of responses, which
	// would be a fifth of an idle node's heap.
	describesResponses bool
}

// Document returns the OpenAPI 3.1 document, as JSON.
func Document(routes ...func(*Router)) ([]byte, error) {
	return describeRoutes(routes).MarshalJSON()
}

func describeRoutes(routes []func(*Router)) *huma.OpenAPI {
	router := newRouter(http.NewServeMux(), Core{}, slog.New(slog.DiscardHandler))
	router.describesResponses = true
	router.addRoutes(routes)
	return router.Huma.OpenAPI()
}

// newRouter creates a router with its middleware, but without routes.
func newRouter(mux *http.ServeMux, core Core, log *slog.Logger) *Router {
	enableStrictCasing() // the field names in a request must have the same case as in the schema
	router := &Router{
		Huma:             humago.New(mux, humaConfig()),
		Mux:              mux,
		Core:             core,
		Log:              log,
		idempotencyCache: attemptCache{byKey: map[string]*attempt{}},
	}
	// checkFields validates time ranges and names. recheckRights ends a running call if its caller loses the session or
	// a required right.
	router.Huma.UseMiddleware(router.auditCalls, router.authorize, router.requireRecentAuth, requireWellFormed,
		router.normalizeFields, router.checkFields,
		router.recheckRights, etag, router.idempotent, router.limitDuration, router.requireApproval)
	return router
}

// addRoutes adds the router's own routes and those of the modules.
func (ro *Router) addRoutes(routes []func(*Router)) {
	own := []func(*Router){nodeRoutes, languageRoutes, loginRoutes, selfRoutes, userRoutes, wallRoutes}
	for _, addRoutes := range append(own, routes...) {
		addRoutes(ro)
	}
	doc := ro.Huma.OpenAPI()
	schemas := doc.Components.Schemas
	// Errors use this package's format, so replace huma's error schemas.
	*schemas.Map()["ErrorModel"] = *huma.SchemaFromType(schemas, reflect.TypeFor[problemDocument]())
	delete(schemas.Map(), "ErrorDetail")
	for _, schema := range doc.Components.Schemas.Map() {
		makeArraysNonNullable(schema)
		typedfield.Declare(schema)
	}
	for _, path := range doc.Paths {
		for _, o := range []*huma.Operation{path.Get, path.Post, path.Put, path.Patch, path.Delete} {
			if o == nil {
				continue
			}
			describeHeaders(o)
			for _, p := range o.Parameters {
				typedfield.Declare(p.Schema)
			}
			for _, r := range o.Responses {
				for _, m := range r.Content {
					makeArraysNonNullable(m.Schema)
				}
			}
		}
	}
}

// makeArraysNonNullable marks every array in a schema as never null, so that clients need to check only for an empty
// list.
func makeArraysNonNullable(s *huma.Schema) {
	if s == nil {
		return
	}
	s.Nullable = s.Nullable && s.Type != huma.TypeArray
	for _, p := range s.Properties {
		makeArraysNonNullable(p)
	}
	if more, ok := s.AdditionalProperties.(*huma.Schema); ok {
		makeArraysNonNullable(more)
	}
	makeArraysNonNullable(s.Items)
}

// Handler returns the handler of the API. The listener must put the caller into each request's context with WithCaller;
// a request without one is refused.
func Handler(core Core, log *slog.Logger, routes ...func(*Router)) http.Handler {
	mux := http.NewServeMux()
	router := newRouter(mux, core, log)
	router.addRoutes(routes)
	mux.Handle("GET "+RouteMetrics, router.metricsHandler())
	mux.Handle("GET "+RouteOpenAPI, router.documentHandler(routes))
	// No route matched. Try the other methods to distinguish a wrong method from an unknown path.
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			other := r.Clone(r.Context())
			other.Method = method
			if _, pattern := mux.Handler(other); pattern != "/" {
				Refuse(w, Problemf(CodeBadMethod, "", "%s does not take %s", r.URL.Path, r.Method))
				return
			}
		}
		Refuse(w, Problemf(CodeNoSuchRoute, "is the node of the same version?", "no route %s", r.URL.Path))
	})
	return mux
}

// humaConfig returns huma's configuration, including the header of the OpenAPI document.
func humaConfig() huma.Config {
	c := huma.DefaultConfig("Fengsui", "1")
	c.Info.Description = "What the console and the command line use. Refusals are problem details (RFC 9457) with a code that never changes."
	c.CreateHooks = nil // huma's default hooks add schema links, which would contain the host name that the caller sent
	// Turn off huma's own documentation routes, which it would serve without authentication.
	c.DocsPath = ""
	c.SchemasPath = ""
	c.OpenAPIPath = ""
	c.RejectUnknownQueryParameters = true
	// The last two transformers let problems and audit entries be translated into the caller's language.
	c.Transformers = []huma.Transformer{convertHumaError, passProblemsToWriter, translateAudit}
	c.Components.Schemas = huma.NewMapRegistry("#/components/schemas/", schemaName)
	c.Components.SecuritySchemes = map[string]*huma.SecurityScheme{
		"session": {Type: "apiKey", In: "cookie", Name: Cookie},
		"token":   {Type: "http", Scheme: "bearer"},

		"platform": {Type: "http", Scheme: "bearer", Description: "the token of a foreign platform"},
	}
	return c
}

// Operation describes an API call and its access rules.
type Operation struct {
	Method, Path string
	ID           string     // operation id in the OpenAPI document and in generated clients
	Need         user.Right // required right; "": any logged-in user
	OrNeed       user.Right // a right that is accepted instead of Need
	Public       bool       // public: needs no login
	Platform     bool       // only for third-party platforms
	OwnAccount   bool       // concerns the caller's own account; refused for API tokens and on the local socket
	// NeedsSetupDone requires a fully set-up account (self-chosen password and second factor), even without Need.
	NeedsSetupDone bool
	AllowLocked    bool // allowed while the session is locked
	// NeedsRecentAuth requires authentication within the last few minutes. Otherwise the call is refused, and the
	// session is locked until its user authenticates again.
	NeedsRecentAuth bool
	// Approval is the class of this action. The call waits for a second person's approval if the site's rules require
	// one for that class.
	Approval user.ApprovalClass
	// OrApproval is a second class, for an action that has the effects of both.
	OrApproval user.ApprovalClass
	// ApprovalIf, if set, limits Approval to the calls that have the effect in question.
	ApprovalIf BodyCondition
	// NodeLocal marks a call that acts on the answering node alone. Its approval is valid only on that node.
	NodeLocal bool
	// BodyVaries marks a call whose body differs each time, so that an approval covers any body.
	BodyVaries bool
	// Validator, if set, checks the JSON body before the call waits for an approval.
	Validator BodyValidator
	// RequesterRepeats makes the requester repeat the call once it is approved, because only that person may see the
	// response.
	RequesterRepeats bool
	// Audited makes the router write an audit entry for the call. That is needed if the call commits no command to the
	// ledger (the replicated state), because only commands are audited otherwise.
	Audited     bool
	Summary     string
	Description string // longer description, for API users
	// LongRunning lets the call run for as long as the caller stays connected. For example, replaying a capture at its
	// original speed can take hours, and a first backup copies all history.
	LongRunning bool
	// ReadOnly marks a call that changes nothing although it is not a GET. It takes no Idempotency-Key, and ends when
	// the caller disconnects.
	ReadOnly    bool
	StreamsBody bool  // reads its own body as it arrives, so it cannot be repeated under an Idempotency-Key
	AnyNames    bool  // accepts names with control characters, such as that of a malware sample
	BodyMax     int64 // maximum body size in bytes; 0 = 1 MiB
	Status      int   // HTTP status on success; 0 = 200
}

// BodyValidator checks the JSON body of a call, and changes nothing. It is no function, so that operations stay
// comparable.
type BodyValidator interface{ Validate(body []byte) error }

// BodyCondition examines the JSON body of a call, and changes nothing.
type BodyCondition interface {
	Holds(body []byte) (bool, error)
}

// MetaOperation is the key of the *Operation in a huma operation's metadata.
const MetaOperation = "operation"

// Describe converts o to a huma operation, listed under tag in the OpenAPI document.
func (o Operation) Describe(tag string) huma.Operation {
	out := huma.Operation{
		Method:          o.Method,
		Path:            o.Path,
		OperationID:     o.ID,
		Summary:         o.Summary,
		Description:     o.Description,
		Tags:            []string{tag},
		DefaultStatus:   o.Status,
		MaxBodyBytes:    cmp.Or(o.BodyMax, DefaultBodyBytesMax),
		BodyReadTimeout: -1, // no timeout in huma, because the requireWellFormed middleware reads the body
		Metadata:        map[string]any{MetaOperation: &o},
		Errors: []int{
			http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusServiceUnavailable,
		},
		Security: []map[string][]string{{"session": {}}, {"token": {}}},
	}
	if o.Public {
		out.Security = nil
		out.MaxBodyBytes = cmp.Or(o.BodyMax, publicBodyBytesMax)
	}
	if o.Platform {
		out.Security = []map[string][]string{{"platform": {}}}
	}
	if o.Need != "" {
		out.Extensions = map[string]any{"x-right": string(o.Need)}
		if o.OrNeed != "" {
			out.Extensions["x-alternative-right"] = string(o.OrNeed)
		}
		if o.Approval != "" {
			out.Extensions["x-second-person"] = string(o.Approval)
		}
	}
	return out
}

// Response wraps a value that is sent unchanged as the response body.
type Response[T any] struct{ Body T }

// NoInput is the input of a call that takes none.
type NoInput struct{}

// Body is the input of a call that takes one JSON value.
type Body[T any] struct{ Body T }

// Handle registers an operation that responds with one value. declared is an [Endpoint] whose types match those of f,
// or a plain [Operation]. tag is the operation's group in the OpenAPI document.
func Handle[I, O any, D Declaration[I, O]](
	r *Router, tag string, declared D, f func(ctx context.Context, in *I) (O, error),
) {
	registerOperation(r, Operation(declared).Describe(tag), f)
}

// registerOperation hides the type of the response from huma, which would otherwise always build its schema.
func registerOperation[I, O any](r *Router, described huma.Operation, f func(context.Context, *I) (O, error)) {
	if r.describesResponses {
		r.describeResponse(&described, reflect.TypeFor[Response[O]]())
	} else {
		described.Errors = nil // only the document lists them
	}
	id := described.OperationID
	huma.Register(r.Huma, described, func(ctx context.Context, in *I) (*Response[any], error) {
		v, err := f(ctx, in)
		if err != nil {
			return nil, r.Problem(ctx, id, err)
		}
		return &Response[any]{v}, nil
	})
}

// describeResponse adds the schema of a [Response] to an operation, under the name that huma would give it.
func (ro *Router) describeResponse(o *huma.Operation, response reflect.Type) {
	body := response.Field(0)
	schema := huma.SchemaFromField(ro.Huma.OpenAPI().Components.Schemas, body, response.Name()+body.Name)
	status := strconv.Itoa(cmp.Or(o.DefaultStatus, http.StatusOK))
	o.Responses = map[string]*huma.Response{status: {Content: map[string]*huma.MediaType{jsonType: {Schema: schema}}}}
}

// Problem converts any error into a Problem that the caller can act on. The second argument of Problemf is a hint about
// what to do next.
func (ro *Router) Problem(ctx context.Context, call string, err error) *Problem {
	var p *Problem
	var refusal *ledger.Refusal
	var readOnly *ledger.ReadOnly
	switch {
	case errors.As(err, &p):
		return p
	case errors.Is(err, user.ErrKeyLocked):
		return Problemf(CodeFactorNeeded, "unlock the session with a one-time code or a passkey, then try again", "%v",
			err)
	case errors.Is(err, user.ErrNotEntitled):
		return Problemf(CodeNotAllowed, "sign in the console", "%v", err)
	case errors.Is(err, idempotency.ErrDone):
		return Problemf(CodeDone, "check the current state", "%v", idempotency.ErrDone)
	case errors.Is(err, idempotency.ErrOutcomeUnknown):
		return Problemf(CodeNoQuorum,
			"it may have been done: look, or send it again with the same "+HeaderIdempotencyKey, "%v",
			idempotency.ErrOutcomeUnknown)
	case errors.As(err, &readOnly), errors.Is(err, cluster.ErrNoLeader), errors.Is(err, cluster.ErrClosed):
		return Problemf(CodeNoQuorum, readOnlyHint(readOnly, "wait, or look at: fengsui node status"), "%v", err)
	case errors.As(err, &refusal) && refusal.Code != ledger.CodePanic:
		return Problemf(CodeConflict, "", "%v", refusal)
	case errors.Is(err, context.DeadlineExceeded):
		return Problemf(CodeTimeout, "look again: it may have been done", "the node did not finish in time: %v", err)
	case errors.Is(err, context.Canceled):
		return Problemf(CodeUnavailable, "", "the call was cut off")
	}
	reference := rand.Text()[:8]
	ro.Log.ErrorContext(ctx, "an API call failed with an internal error", "call", call, "reference", reference,
		"error", err)
	if !CallerOf(ctx).Local() { // an unknown error may reveal internal details, so only the local socket gets it
		return Problemf(CodeInternal, "the node's log says why, under "+reference, "internal error in the node")
	}
	return Problemf(CodeInternal, "", "%v", err)
}

// limitDuration is middleware that applies callTimeout to every call that is not marked LongRunning. callTimeout is
// long enough for the longest wait that such a call can make.
func (ro *Router) limitDuration(ctx huma.Context, next func(huma.Context)) {
	if OperationOf(ctx).LongRunning {
		next(ctx)
		return
	}
	limited, cancel := context.WithTimeout(ctx.Context(), callTimeout)
	defer cancel()
	next(huma.WithContext(ctx, limited))
}

// OperationOf returns the description of the route that is being called.
func OperationOf(ctx huma.Context) *Operation {
	o, _ := ctx.Operation().Metadata[MetaOperation].(*Operation)
	if o == nil {
		o = &Operation{}
	}
	return o
}

// authorize is middleware that refuses a caller who may not perform the operation.
func (ro *Router) authorize(ctx huma.Context, next func(huma.Context)) {
	if OperationOf(ctx).Platform {
		ro.AdmitPlatform(ctx, next)
		return
	}
	if p := CallerOf(ctx.Context()).Refusal(OperationOf(ctx)); p != nil {
		_, w := humago.Unwrap(ctx)
		Refuse(w, p)
		return
	}
	next(ctx)
}

func (ro *Router) metricsHandler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p := CallerOf(r.Context()).Refusal(&Operation{Need: user.RightViewSite}); p != nil {
			Refuse(w, p)
			return
		}
		ro.Core.Metrics.ServeHTTP(w, r)
	})
}

func (ro *Router) documentHandler(routes []func(*Router)) http.Handler {
	marshalDocument := sync.OnceValues(func() ([]byte, error) { return Document(routes...) })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Any logged-in user may read the document. Refusal returns the matching problem, and accepts a nil caller.
		if caller := CallerOf(r.Context()); caller == nil || caller.Anonymous {
			Refuse(w, caller.Refusal(&Operation{}))
			return
		}
		b, err := marshalDocument()
		if err != nil {
			Refuse(w, ro.Problem(r.Context(), "openapi", err))
			return
		}
		w.Header().Set("Content-Type", "application/openapi+json")
		_, _ = w.Write(b) // fails only if the caller has disconnected
	})
}

// Refuse writes a problem as the response. It is for middleware and handlers outside huma.
func Refuse(w http.ResponseWriter, p *Problem) {
	// Pass the problem to the writer that translates responses, if there is one.
	passProblemToWriter(w, p)
	b, err := p.MarshalJSON()
	if err != nil { // cannot happen: a Problem holds only strings and a number
		b = []byte(`{"code":"internal","detail":"the refusal has no text"}`)
	}
	w.Header().Set("Content-Type", problemType)
	w.WriteHeader(p.GetStatus())
	_, _ = w.Write(append(b, '\n')) // fails only if the caller has disconnected
}

// Stream writes a body of unknown length, followed by a trailer that reports whether the body is complete.
func Stream(w http.ResponseWriter, contentType string, write func() error) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Trailer", trailerEnd)
	w.WriteHeader(http.StatusOK)
	end := ""
	if err := write(); err != nil {
		end = strings.Join(strings.Fields(err.Error()), " ")
		if _, isPartial := errors.AsType[PartialError](err); isPartial {
			w.Header().Set(http.TrailerPrefix+trailerPartial, "true")
		}
	}
	w.Header().Set(trailerEnd, end)
}

// trailerEnd is the HTTP trailer that gives the reason why a stream ended early. It is empty for a complete stream.
const trailerEnd = "Fengsui-End"

// trailerPartial is the HTTP trailer that marks the reason in trailerEnd as a PartialError.
const trailerPartial = "Fengsui-Partial"

// PartialError is the error of a well-formed stream that lacks some rows. Its text names them.
type PartialError string

func (e PartialError) Error() string { return string(e) }

// EndedEarly reports whether a response that has been written is incomplete.
func EndedEarly(w http.ResponseWriter) bool { return w.Header().Get(trailerEnd) != "" }

// PathID is the input of a route with a document's id in its path.
type PathID struct {
	ID string `path:"id" maxLength:"64"`
}

// HandleStored is like Handle, for a route that reads or changes the document store. It converts the store's errors
// into problems.
func HandleStored[I, O any, D Declaration[I, O]](
	r *Router, tag string, declared D, f func(context.Context, *I) (O, error),
) {
	Handle(r, tag, declared, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, in)
		return out, StoreProblem(err)
	})
}

// PathName is like PathID, for a name, which may be longer.
type PathName struct {
	ID string `path:"id" maxLength:"128"`
}

// Core holds the dependencies of the router's own routes and middleware: login, accounts, approvals and the node's
// status. Requests holds the calls that await approval, and Recorder writes audit entries. SM2 is the site's
// certificate authority for TLCP.
//
// If a dependency returns a *Problem, it is sent unchanged. An unrecognized error becomes CodeInternal and is logged.
type Core struct {
	Node            Node
	NodeName        string
	Site            string // display name
	Users           *user.Service
	Requests        *approval.Service
	Recorder        RecorderPort
	OnOperatorReset func(*user.Account)    // called when the node's operator has reset an account
	Root            func() ([]byte, error) // root certificate for browsers, as PEM
	SM2             SM2Port
	Metrics         http.Handler // Prometheus text
	Reload          func() (config.Reloaded, error)
	Directories     []string // directories on the node's machine in which network callers may name paths
}

// Node reports the node's status and health.
type Node interface {
	Status(ctx context.Context) (Status, error)
	Health(ctx context.Context) (Health, error)
}
