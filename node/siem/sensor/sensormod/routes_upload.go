package sensormod

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// upload is the input of the call that uploads a capture file. It is also the io.Reader that streams the file.
type upload struct {
	Name string `query:"name" required:"true" minLength:"1" maxLength:"200" doc:"of the file, for people"`

	body       io.Reader
	controller *http.ResponseController
	length     int64
}

// Resolve implements huma.Resolver.
func (u *upload) Resolve(ctx huma.Context) []error {
	r, w := humago.Unwrap(ctx)
	u.body, u.controller, u.length = r.Body, http.NewResponseController(w), r.ContentLength
	return nil
}

// Read reads the body with an idle timeout, instead of a deadline for the whole upload.
func (u *upload) Read(p []byte) (int, error) {
	_ = u.controller.SetReadDeadline(time.Now().Add(api.BodyTimeout)) // a test's response recorder has no deadlines
	n, err := u.body.Read(p)
	_ = u.controller.SetReadDeadline(time.Time{})
	if _, over := errors.AsType[*http.MaxBytesError](err); over {
		err = uploadTooLarge()
	} else if err != nil && !errors.Is(err, io.EOF) {
		// The error is deliberately not wrapped. Otherwise io.ErrUnexpectedEOF from a broken connection would be taken
		// to mean that the capture file itself is truncated.
		err = fmt.Errorf("the upload broke off: %s", err.Error())
	}
	return n, err
}

func uploadTooLarge() *api.Problem {
	return api.Problemf(api.CodeTooLarge,
		"compress it with gzip, split it with editcap -c, or run `fengsui capture replay` on the node's machine",
		"a capture may have at most %d MiB", api.UploadBytesMax>>20)
}

// uploadRoutes adds the route that uploads a capture file. replay runs the file through the node's detection.
func uploadRoutes(r *api.Router, replay func(ctx context.Context, name string, capture io.Reader) (api.Replay, error)) {
	o := api.Operation{
		Method:      "POST",
		Path:        api.RouteReplayUpload,
		ID:          "upload-capture",
		Need:        user.RightSystem,
		LongRunning: true,
		StreamsBody: true,
		Summary:     "Run an uploaded capture through the node's detection",
		Description: "The body is a pcap or pcapng file of at most 1 GiB, plain or compressed with gzip, zstd or lz4. " +
			"It is read while it arrives and is not kept. The answer comes when its alerts are in the ledger.",
	}
	// "replays" is the tag under which the OpenAPI document lists the operation.
	described := o.Describe("replays")
	described.RequestBody = &huma.RequestBody{
		Content: map[string]*huma.MediaType{
			"application/octet-stream": {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}},
		},
	}
	huma.Register(r.Huma, described, func(ctx context.Context, in *upload) (*api.Response[api.Replay], error) {
		job, p := replayUpload(ctx, r, replay, o.ID, in)
		// Record the call in the audit log, with the error code if it was refused.
		if r.Core.Recorder != nil {
			refused := ""
			if p != nil {
				refused = string(p.Code)
			}
			r.Core.Recorder.RecordCall(context.WithoutCancel(ctx), o.ID, "capture "+in.Name, refused)
		}
		if p != nil {
			return nil, p
		}
		return &api.Response[api.Replay]{Body: job}, nil
	})
}

// replayUpload checks the declared size of an upload, and passes it to replay. call is the ID of the API operation.
func replayUpload(
	ctx context.Context,
	r *api.Router,
	replay func(ctx context.Context, name string, capture io.Reader) (api.Replay, error),
	call string,
	in *upload,
) (api.Replay, *api.Problem) {
	if in.length > api.UploadBytesMax {
		return api.Replay{}, uploadTooLarge()
	}
	job, err := replay(ctx, in.Name, in)
	if err != nil {
		return job, r.Problem(ctx, call, err)
	}
	return job, nil
}
