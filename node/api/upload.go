package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
)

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
	huma.Register(r.Huma, described, func(ctx context.Context, in *I) (*Response[O], error) {
		v, err := f(ctx, in)
		if err != nil {
			return nil, r.Problem(ctx, o.ID, err)
		}
		return &Response[O]{v}, nil
	})
}

// Upload posts the size bytes of file to a [HandleUpload] route, and decodes the answer into out, which is a pointer.
func (c *Client) Upload(ctx context.Context, route string, v url.Values, file io.Reader, size int64, out any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.base+route, file)
	if err != nil {
		return fmt.Errorf("build request of %s: %w", route, err)
	}
	req.URL.RawQuery = v.Encode()
	req.ContentLength = size
	req.Header.Set("Content-Type", binaryType)
	if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	res, err := c.roundTrip(req)
	if err != nil {
		return err
	}
	return decodeAnswer(ctx, res, route, out)
}
