package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node/auth/user"
)

const jsonType = "application/json"

// requireWellFormed is middleware that rejects an ambiguous or expensive request before it is decoded.
func requireWellFormed(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	p := checkParamsAndHeaders(r, ctx.Operation())
	if p == nil && !OperationOf(ctx).StreamsBody {
		p = readBody(w, r, ctx.Operation())
	}
	if p != nil {
		Refuse(w, p)
		return
	}
	next(ctx)
}

func checkParamsAndHeaders(r *http.Request, o *huma.Operation) *Problem {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		// Refuse the request, because ignoring an unreadable filter would return the wrong results.
		return Problemf(CodeBadRequest, "", "the query is malformed: %v", err)
	}
	for _, param := range o.Parameters {
		values := query[param.Name]
		if param.In == "path" {
			values = []string{r.PathValue(param.Name)}
		}
		// Only a list parameter ("exploded", in OpenAPI terms) may be repeated.
		if len(values) > 1 && (param.Explode == nil || !*param.Explode) {
			return Problemf(CodeBadRequest, "", "the parameter %s is given %d times", param.Name, len(values))
		}
		if !utf8.ValidString(strings.Join(values, " ")) {
			return Problemf(CodeBadRequest, "", "the parameter %s is not UTF-8", param.Name)
		}
		if param.Schema != nil && param.Schema.Format == "date-time" && slices.ContainsFunc(values, isTimeOutOfRange) {
			return Problemf(CodeBadRequest, "", "the parameter %s is not between the years 1678 and 2261", param.Name)
		}
	}
	if r.Header.Get("If-Match") != "" { // ignoring it would overwrite data that the caller wants to protect
		return Problemf(CodeBadRequest, "send the revision that you have read in the body: the ledger compares it",
			"If-Match is not supported")
	}
	return nil
}

// isTimeOutOfRange reports whether text is a time that does not fit in Unix nanoseconds, the form in which stored times
// are compared.
func isTimeOutOfRange(text string) bool {
	t, err := time.Parse(time.RFC3339, text)
	return err == nil && !time.Unix(0, t.UnixNano()).Equal(t)
}

// bufferedBody is a request body that has been read completely into memory.
type bufferedBody struct {
	io.ReadCloser
	content []byte
}

// readBody reads the request body into memory within the operation's size and time limits, and checks it if it is JSON.
func readBody(w http.ResponseWriter, r *http.Request, o *huma.Operation) *Problem {
	if r.ContentLength == 0 {
		return nil
	}
	timeout := BodyTimeout
	// A public route, which has no security requirement, gets less time. The number of concurrent calls is limited, and
	// a slow unauthenticated client counts against that limit for as long as it sends.
	if o.Security == nil {
		timeout = publicBodyTimeout
	}
	controller := http.NewResponseController(w)
	_ = controller.SetReadDeadline(time.Now().Add(timeout)) // a test recorder supports no deadline
	content, err := io.ReadAll(http.MaxBytesReader(w, r.Body, o.MaxBodyBytes))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return Problemf(CodeTooLarge, "", "this call takes at most %d bytes", o.MaxBodyBytes)
	} else if err != nil {
		return Problemf(CodeBadRequest, "", "the request did not arrive whole within %v", timeout)
	}
	_ = controller.SetReadDeadline(time.Time{}) // the call itself may take longer
	r.Body = bufferedBody{io.NopCloser(bytes.NewReader(content)), content}
	if o.RequestBody == nil || o.RequestBody.Content[jsonType] == nil {
		return nil
	}
	return checkJSON(content)
}

// enableStrictCasing makes huma reject "Name" where the schema says "name". Otherwise huma would validate one spelling
// while encoding/json decodes the other. The setting is process-wide.
var enableStrictCasing = sync.OnceFunc(func() { huma.ValidateStrictCasing = true })

// checkJSON limits the depth of a JSON text and its number of values. The size of the text is not enough, because a
// value of two bytes takes dozens once it is decoded.
//
// checkJSON also rejects duplicate members. Only the last of them would be validated against the schema, but all would
// be merged into the request.
func checkJSON(text []byte) *Problem {
	if !utf8.Valid(text) {
		return Problemf(CodeBadRequest, "", "the body is not UTF-8")
	}
	w := jsonValidator{Decoder: json.NewDecoder(bytes.NewReader(text))}
	w.UseNumber()
	switch err := w.walkValue(0); {
	case errors.Is(err, errJSONTooComplex):
		return Problemf(CodeTooLarge, "", "a body may be %d levels deep and hold %d values", jsonDepthMax,
			JSONValuesMax)
	case err != nil:
		return Problemf(CodeBadRequest, "", "read the body as JSON: %v", err)
	}
	return nil
}

var errJSONTooComplex = errors.New("too deep, or too many values")

type jsonValidator struct {
	*json.Decoder
	valueCount int
}

// walkValue consumes one JSON value with everything nested in it. It enforces the limits and rejects duplicate members.
func (v *jsonValidator) walkValue(depth int) error {
	token, err := v.Token()
	opening, isContainer := token.(json.Delim)
	v.valueCount++
	// Stop if the body has too many values, or if this object or array would exceed the depth limit.
	if v.valueCount > JSONValuesMax || isContainer && depth == jsonDepthMax {
		return errJSONTooComplex
	}
	if !isContainer {
		return err
	}
	seen := map[json.Token]bool{}
	for v.More() {
		if opening == '{' {
			name, err := v.Token()
			if err != nil {
				return err
			}
			if seen[name] {
				return fmt.Errorf("the member %.80q is given twice", name)
			}
			seen[name] = true
		}
		if err := v.walkValue(depth + 1); err != nil {
			return err
		}
	}
	// Consume the closing bracket or brace.
	_, err = v.Token()
	return err
}

// CheckPath checks a path that the node is asked to read or write. The local operator may name any path. A network
// caller may name only paths inside Core.Directories; otherwise the right to export would allow overwriting the node's
// own files.
func (ro *Router) CheckPath(ctx context.Context, path string) error {
	if !filepath.IsAbs(path) {
		return Problemf(CodeBadRequest, "the node has another working directory than you",
			"the path %q is not absolute", path)
	}
	// Allow the local operator, and any path inside one of the configured directories.
	if CallerOf(ctx).Local() ||
		slices.ContainsFunc(ro.Core.Directories, func(dir string) bool { return isWithinDir(dir, path) }) {
		return nil
	}
	hint := "the node's operator names such directories in console.directories"
	if len(ro.Core.Directories) > 0 {
		hint = "choose a place in " + strings.Join(ro.Core.Directories, " or ")
	}
	return Problemf(CodeNotAllowed, hint, "%q is not in a directory that may be used from the console", path)
}

// isWithinDir reports whether path, which need not exist, is dir or below it, with no symbolic link that leads outside.
func isWithinDir(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	// filepath.Rel simplifies "link/.." away, whereas the kernel follows the link, so any ".." is refused.
	if err != nil || slices.Contains(strings.Split(path, "/"), "..") {
		return false
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return false
	}
	defer func() { _ = root.Close() }() // the directory was only read, so a Close error does not matter
	// os.Root fails with a different error if the path escapes dir.
	_, err = root.Stat(rel)
	return err == nil || errors.Is(err, os.ErrNotExist)
}

// etag is middleware that adds an ETag to JSON responses of GET requests, and omits the body if the caller already has
// it.
func etag(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	if r.Method != http.MethodGet || !respondsWithJSON(ctx.Operation()) {
		next(ctx)
		return
	}
	// recordResponse runs the handler, and holds its response in memory.
	buffered := recordResponse(ctx.Context(), ctx, next)
	if buffered.status == http.StatusOK {
		currentTag := fmt.Sprintf(`"%.16x"`, gmcrypto.SM3(buffered.Bytes()))
		buffered.header.Set("ETag", currentTag)
		// The caller already has this response if any of its If-None-Match headers lists the tag, or if it sends "*".
		ifNoneMatch := strings.Join(r.Header.Values("If-None-Match"), ",")
		if ifNoneMatch == "*" || strings.Contains(ifNoneMatch, currentTag) {
			buffered.status = http.StatusNotModified
			buffered.Reset()
		}
	}
	buffered.sendTo(w)
}

// respondsWithJSON reports whether an operation returns one JSON value, as opposed to a stream or a file, which must
// not be buffered.
func respondsWithJSON(o *huma.Operation) bool {
	success := o.Responses[fmt.Sprint(o.DefaultStatus)]
	return success != nil && success.Content[jsonType] != nil
}

// Caller identifies the maker of a call: the node's operator on the local socket, or a network client.
type Caller struct {
	UID       int           // uid of the operator's process
	Session   *user.Session // nil for the operator and for an anonymous caller
	Secret    string        // the secret that identified the session
	From      netip.Addr    // not valid at the local socket
	Anonymous bool          // not logged in

	Certificate *tlcp.Certificate // the client certificate authenticated in the handshake; nil if none

	usedRights   *rightSet // the rights that HasRight has confirmed during this call
	isInsideWall bool      // RouteWall makes the call, and passes on only what the wall draws
}

// Local reports whether the caller is the operator on the local socket rather than a network client.
func (c *Caller) Local() bool {
	return c != nil && c.Session == nil && !c.Anonymous && !c.From.IsValid()
}

// Refusal returns the reason why the caller may not perform o, or nil if it may. The caller must have the right o.Need,
// or the alternative right o.OrNeed if there is one. All rights checks go through this method.
func (c *Caller) Refusal(o *Operation) *Problem {
	p := c.refusalFor(o)
	if p == nil || o.OrNeed == "" {
		return p
	}
	alternative := *o
	alternative.Need = o.OrNeed
	if c.refusalFor(&alternative) == nil {
		return nil
	}
	if p.Code == CodeNotAllowed && p.Hint == "" {
		p.Hint = fmt.Sprintf("the right %q would also do", o.OrNeed)
	}
	return p
}

// refusalFor is like Refusal, but ignores o.OrNeed.
func (c *Caller) refusalFor(o *Operation) *Problem {
	switch {
	case o.Public:
		return nil
	case c == nil || c.Anonymous:
		return Problemf(CodeLogin, "log in", "not logged in, or the session has expired")
	case c.Session == nil: // A caller without a session is the node's operator, who could read the node's files anyway.
		if o.OwnAccount {
			return Problemf(CodeNotAllowed, "log in to the console", "this call applies to a user's own account")
		}
		return nil
	case c.Session.Locked && !o.AllowLocked:
		return Problemf(CodeLocked, "enter the password or a one-time code", "the session is locked")
	case isWallDisplay(c.Session):
		return c.refuseWallDisplay(o)
	// An API token has only the rights listed for it, and cannot manage its owner's account.
	case c.Session.TokenName != "" && (o.OwnAccount || !slices.Contains(c.Session.TokenRights, o.Need)):
		return Problemf(CodeNotAllowed, "", "the token %q does not have this permission", c.Session.TokenName)
	// The operation requires no right, and is allowed even before the account is fully set up.
	case o.Need == "" && !o.NeedsSetupDone:
		return nil
	// The account still has mandatory setup steps.
	case len(c.Session.Todo) > 0:
		return Problemf(CodeNotAllowed, "first of all: "+c.Session.Todo[0],
			"set your own password and a second factor first")
	case o.Need != "" && !c.Session.Account.HasRight(o.Need):
		return Problemf(CodeNotAllowed, "", "this requires the permission %q, which none of your roles has", o.Need)
	}
	return nil
}

// HasRight reports whether the caller has a right, for actions that go beyond the route's own right. An internal
// service, which has no Caller, has no rights. After HasRight has returned true, a stream or long call ends when the
// caller loses that right.
func (c *Caller) HasRight(right user.Right) bool {
	if c.Refusal(&Operation{Need: right}) != nil {
		return false
	}
	c.usedRights.add(right)
	return true
}

type callerKey struct{}

// WithCaller returns a context that carries the caller. Every listener calls it before anything else.
func WithCaller(ctx context.Context, c *Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns the caller in ctx, or nil if no listener has set one.
func CallerOf(ctx context.Context) *Caller {
	c, _ := ctx.Value(callerKey{}).(*Caller)
	return c
}

// RouteReplayUpload takes a capture as the body of the request.
const RouteReplayUpload = Prefix + "/replay-upload"

// UploadBytesMax bounds an uploaded capture.
const UploadBytesMax = 1 << 30

// StreamedBytesMax bounds the body of any call that reads it as it arrives.
const StreamedBytesMax int64 = 8 << 30

const binaryType = "application/octet-stream"

// BodyLimit returns the maximum size of a request's body. usual is the server's limit for bodies that are held in
// memory. A route named Prefix/NAME-upload may take more, up to the BodyMax of its operation.
func BodyLimit(r *http.Request, usual int64) int64 {
	if path.Dir(r.URL.Path) == Prefix && strings.HasSuffix(r.URL.Path, "-upload") {
		return StreamedBytesMax
	}
	return usual
}

// UploadBody reads a file that is sent as the body of a request. The input of a [HandleUpload] route embeds it.
type UploadBody struct {
	body       io.Reader
	controller *http.ResponseController
	size       int64
}

// Resolve implements huma.Resolver.
func (u *UploadBody) Resolve(ctx huma.Context) []error {
	r, w := humago.Unwrap(ctx)
	u.body = http.MaxBytesReader(w, r.Body, ctx.Operation().MaxBodyBytes)
	u.controller = http.NewResponseController(w)
	u.size = r.ContentLength
	return nil
}

// Size returns the length that the request declares, or -1 if it declares none.
func (u *UploadBody) Size() int64 { return u.size }

// Read reads the body with an idle timeout, instead of a deadline for the whole upload.
func (u *UploadBody) Read(p []byte) (int, error) {
	_ = u.controller.SetReadDeadline(time.Now().Add(BodyTimeout)) // a test's response recorder has no deadlines
	n, err := u.body.Read(p)
	_ = u.controller.SetReadDeadline(time.Time{})
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return n, Problemf(CodeTooLarge, "", "this call takes at most %d bytes", tooLarge.Limit)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		// The error is deliberately not wrapped. Otherwise io.ErrUnexpectedEOF from a broken connection would be taken
		// to mean that the file itself is truncated.
		return n, Problemf(CodeBadRequest, "", "the upload broke off: %s", err.Error())
	}
	return n, err
}

// HandleUpload is like [Handle], for an operation whose input embeds an [UploadBody].
func HandleUpload[I, O any](r *Router, tag string, o Operation, f func(context.Context, *I) (O, error)) {
	o.StreamsBody = true
	o.LongRunning = true
	described := o.Describe(tag)
	described.RequestBody = &huma.RequestBody{
		Content: map[string]*huma.MediaType{binaryType: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}},
	}
	registerOperation(r, described, f)
}
