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

// requireWellFormed refuses what would be ambiguous or costly to decode, before it is decoded.
func requireWellFormed(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	p := checkParamsAndHeaders(r, ctx.Operation())
	if p == nil && !OperationOf(ctx).Streams {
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
		return Problemf(CodeBadRequest, "", "the query is malformed: %v", err) // dropping a filter would answer another question
	}
	for _, p := range o.Parameters {
		values := query[p.Name]
		if p.In == "path" {
			values = []string{r.PathValue(p.Name)}
		}
		if len(values) > 1 && (p.Explode == nil || !*p.Explode) {
			return Problemf(CodeBadRequest, "", "the parameter %s is given %d times", p.Name, len(values))
		}
		if !utf8.ValidString(strings.Join(values, " ")) {
			return Problemf(CodeBadRequest, "", "the parameter %s is not UTF-8", p.Name)
		}
		if p.Schema != nil && p.Schema.Format == "date-time" && slices.ContainsFunc(values, isTimeOutOfRange) {
			return Problemf(CodeBadRequest, "", "the parameter %s is not between the years 1678 and 2261", p.Name)
		}
	}
	if r.Header.Get("If-Match") != "" { // to ignore it would overwrite what the caller means to protect
		return Problemf(CodeBadRequest, "send the revision that you have read in the body: the ledger compares it", "If-Match is not taken")
	}
	return nil
}

// isTimeOutOfRange tells a time that nanoseconds since 1970 cannot hold, which is how the ledger compares.
func isTimeOutOfRange(text string) bool {
	t, err := time.Parse(time.RFC3339, text)
	return err == nil && !time.Unix(0, t.UnixNano()).Equal(t)
}

// bufferedBody is a request body that has been read whole.
type bufferedBody struct {
	io.ReadCloser
	content []byte
}

func readBody(w http.ResponseWriter, r *http.Request, o *huma.Operation) *Problem {
	if r.ContentLength == 0 {
		return nil
	}
	timeout := BodyTimeout
	if o.Security == nil { // a stranger holds a place meanwhile
		timeout = publicBodyTimeout
	}
	controller := http.NewResponseController(w)
	_ = controller.SetReadDeadline(time.Now().Add(timeout)) // a recorder in a test has none
	content, err := io.ReadAll(http.MaxBytesReader(w, r.Body, o.MaxBodyBytes))
	if _, over := errors.AsType[*http.MaxBytesError](err); over {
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

// enableStrictCasing makes huma refuse "Name" where the schema says "name". It would check the one and let encoding/json take the other. The switch is the process's.
var enableStrictCasing = sync.OnceFunc(func() { huma.ValidateStrictCasing = true })

// checkJSON bounds the tree that a decoder would build of a text, where a value of two bytes takes dozens. And it refuses a member that is given twice:
// only the last would be held to the schema, and all would be merged into the request.
func checkJSON(text []byte) *Problem {
	if !utf8.Valid(text) {
		return Problemf(CodeBadRequest, "", "the body is not UTF-8")
	}
	w := jsonWalk{Decoder: json.NewDecoder(bytes.NewReader(text))}
	w.UseNumber()
	switch err := w.walkValue(0); {
	case errors.Is(err, errJSONTooComplex):
		return Problemf(CodeTooLarge, "", "a body may be %d levels deep and hold %d values", jsonDepthMax, JSONValuesMax)
	case err != nil:
		return Problemf(CodeBadRequest, "", "read the body as JSON: %v", err)
	}
	return nil
}

var errJSONTooComplex = errors.New("too deep, or too many values")

type jsonWalk struct {
	*json.Decoder
	values int
}

func (w *jsonWalk) walkValue(depth int) error {
	first, err := w.Token()
	opening, nested := first.(json.Delim)
	if w.values++; w.values > JSONValuesMax || nested && depth == jsonDepthMax {
		return errJSONTooComplex
	}
	if !nested {
		return err
	}
	seen := map[json.Token]bool{}
	for w.More() {
		if opening == '{' {
			name, err := w.Token()
			if err != nil {
				return err
			}
			if seen[name] {
				return fmt.Errorf("the member %.80q is given twice", name)
			}
			seen[name] = true
		}
		if err := w.walkValue(depth + 1); err != nil {
			return err
		}
	}
	_, err = w.Token()
	return err
}

// CheckPath checks a path that the node is to read or write. The operator may name any; whoever comes over the network only what lies in
// Core.Directories, or a right to export would be one to overwrite the node's own files.
func (ro *Router) CheckPath(ctx context.Context, path string) error {
	if !filepath.IsAbs(path) {
		return Problemf(CodeBadRequest, "the node has another working directory than you", "the path %q is not absolute", path)
	}
	if CallerOf(ctx).Local() || slices.ContainsFunc(ro.Core.Directories, func(dir string) bool { return isWithinDir(dir, path) }) {
		return nil
	}
	hint := "the node's operator names such directories in console.directories"
	if len(ro.Core.Directories) > 0 {
		hint = "choose a place in " + strings.Join(ro.Core.Directories, " or ")
	}
	return Problemf(CodeNotAllowed, hint, "%q is not in a directory that may be used from the console", path)
}

// isWithinDir tells whether path, which need not exist, is dir or below it, with no link that leads out.
func isWithinDir(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	if err != nil || slices.Contains(strings.Split(path, "/"), "..") { // Rel drops "link/..", the kernel does not
		return false
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return false
	}
	defer func() { _ = root.Close() }() // only looked at
	_, err = root.Stat(rel)
	return err == nil || errors.Is(err, os.ErrNotExist)
}

// etag gives what is read an ETag, and spares the body to a caller who has it already.
func etag(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	if r.Method != http.MethodGet || !respondsWithJSON(ctx.Operation()) {
		next(ctx)
		return
	}
	a := record(ctx.Context(), ctx, next)
	if a.status == http.StatusOK {
		tag := fmt.Sprintf(`"%.16x"`, gmcrypto.SM3(a.Bytes()))
		a.header.Set("ETag", tag)
		if has := strings.Join(r.Header.Values("If-None-Match"), ","); has == "*" || strings.Contains(has, tag) {
			a.status = http.StatusNotModified
			a.Reset()
		}
	}
	a.sendTo(w)
}

// respondsWithJSON tells a call that answers one value from a stream or a file, which must not be held back.
func respondsWithJSON(o *huma.Operation) bool {
	success := o.Responses[fmt.Sprint(o.DefaultStatus)]
	return success != nil && success.Content[jsonType] != nil
}

// Caller is who makes a call: the node's operator at the local socket, or somebody who has logged in.
type Caller struct {
	UID       int           // of the operator's process
	Session   *user.Session // nil: the operator, or nobody yet
	Secret    string        // by which the session was shown
	From      netip.Addr    // not valid at the local socket
	Anonymous bool          // has not logged in

	Certificate *tlcp.Certificate // whose key the caller has proved to hold in the handshake; nil: none

	usedRights *rightSet // the rights that May has confirmed during this call
}

// Local tells the operator at the socket from whoever came over the network.
func (c *Caller) Local() bool {
	return c != nil && c.Session == nil && !c.Anonymous && !c.From.IsValid()
}

// Refusal says why the caller may not do what a call takes, nil when it may. Here every right is asked for.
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

// refusalFor is Refusal without regard to o.OrNeed.
func (c *Caller) refusalFor(o *Operation) *Problem {
	switch {
	case o.Open:
		return nil
	case c == nil || c.Anonymous:
		return Problemf(CodeLogin, "log in", "nobody is logged in, or no longer")
	case c.Session == nil: // could read the node's files as well
		if o.Person {
			return Problemf(CodeNotAllowed, "log in to the console", "this is about a person's own account")
		}
		return nil
	case c.Session.Locked && !o.Asleep:
		return Problemf(CodeLocked, "show the password or a code", "the session was quiet for too long")
	case c.Session.Token != "" && (o.Person || !slices.Contains(c.Session.Only, o.Need)):
		return Problemf(CodeNotAllowed, "", "the token %q was not made for this", c.Session.Token)
	case o.Need == "" && !o.Whole:
		return nil
	case len(c.Session.Todo) > 0:
		return Problemf(CodeNotAllowed, "first of all: "+c.Session.Todo[0], "a password of one's own and a second factor come before everything else")
	case o.Need != "" && !c.Session.Account.May(o.Need):
		return Problemf(CodeNotAllowed, "", "this takes the right %q, which none of your roles has", o.Need)
	}
	return nil
}

// May tells whether the caller has a right, for what a call does beyond its own. A part of the program has none.
// A stream or long call that has been told yes ends when the caller loses that right.
func (c *Caller) May(right user.Right) bool {
	if c.Refusal(&Operation{Need: right}) != nil {
		return false
	}
	c.usedRights.add(right)
	return true
}

type callerKey struct{}

// WithCaller names who makes the calls of a context. Each door does that before anything else.
func WithCaller(ctx context.Context, c *Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns who makes a call, nil when no door has said so.
func CallerOf(ctx context.Context) *Caller {
	c, _ := ctx.Value(callerKey{}).(*Caller)
	return c
}

// RouteReplayUpload takes a capture as the body of the request.
const RouteReplayUpload = Prefix + "/replay-upload"

// UploadBytesMax bounds an uploaded capture.
const UploadBytesMax = 1 << 30

// BodyLimit is how long the body of a request may be, where usual is the server's limit for bodies that are held in memory.
func BodyLimit(r *http.Request, usual int64) int64 {
	if r.URL.Path == RouteReplayUpload {
		return UploadBytesMax
	}
	return usual
}
