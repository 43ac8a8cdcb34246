package sensormod

import (
	"context"
	"io"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// upload is the input of the call that uploads a capture file. It is also the io.Reader that streams the file.
type upload struct {
	Name string `query:"name" required:"true" minLength:"1" maxLength:"200" doc:"of the file, for people"`

	api.UploadBody
}

// replayFunc runs a capture file through the node's detection.
type replayFunc = func(ctx context.Context, name string, capture io.Reader) (api.Replay, error)

// uploadRoutes adds the route that uploads a capture file.
func uploadRoutes(r *api.Router, replay replayFunc) {
	o := api.Operation{
		Method:  "POST",
		Path:    api.RouteReplayUpload,
		ID:      "upload-capture",
		Need:    user.RightSystem,
		BodyMax: api.UploadBytesMax,
		Summary: "Run an uploaded capture through the node's detection",
		Description: "The body is a pcap or pcapng file of at most 1 GiB, plain or compressed with gzip, zstd or lz4. " +
			"It is read while it arrives and is not kept. The answer comes when its alerts are in the ledger.",
	}
	api.HandleUpload(r, "replays", o, func(ctx context.Context, in *upload) (api.Replay, error) {
		job, err := replayUpload(ctx, replay, in)
		// Record the call in the audit log, with the error code if it was refused.
		refused := ""
		if err != nil {
			problem := r.Problem(ctx, o.ID, err)
			refused = string(problem.Code)
			err = problem
		}
		if r.Core.Recorder != nil {
			r.Core.Recorder.RecordCall(context.WithoutCancel(ctx), o.ID, "capture "+in.Name, refused)
		}
		return job, err
	})
}

// replayUpload checks the declared size of an upload, and passes it to replay.
func replayUpload(ctx context.Context, replay replayFunc, in *upload) (api.Replay, error) {
	if in.Size() > api.UploadBytesMax {
		return api.Replay{}, api.Problemf(api.CodeTooLarge,
			"compress it with gzip, split it with editcap -c, or run `fengsui capture replay` on the node's machine",
			"a capture may have at most %d MiB", api.UploadBytesMax>>20)
	}
	return replay(ctx, in.Name, in)
}
