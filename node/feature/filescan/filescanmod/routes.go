package filescanmod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/feature/filescan"
)

// Routes for analysed files.
const (
	RouteSamples = api.Prefix + "/specimens"
	RouteSample  = RouteSamples + "/{sha256}"
)

// SampleUpload is a file that a user submits. Its report is stored, but the file is not.
type SampleUpload struct {
	Name    string `json:"name" minLength:"1" maxLength:"1024"`
	Content []byte `json:"content" doc:"at most 32 MiB"`
}

func sampleRoutes(r *api.Router, scanner *filescan.Service) {
	const tag = "Files"
	api.Handle(r, tag, ListSamples,
		func(_ context.Context, in *filescan.Filter) (filescan.Page, error) {
			return scanner.List(*in), nil
		})
	api.Handle(r, tag, GetSample,
		func(_ context.Context, in *GetSampleInput) (filescan.File, error) {
			return toAPIProblem(scanner.File(in.Digest))
		})
	api.Handle(r, tag, AnalyzeSample, func(ctx context.Context, in *api.Body[SampleUpload]) (filescan.File, error) {
		return toAPIProblem(scanner.Analyze(ctx, filescan.Sample{
			Name:   in.Body.Name,
			Origin: filescan.FromPerson,
			Data:   in.Body.Content,
		}))
	})
}

func toAPIProblem(f filescan.File, err error) (filescan.File, error) {
	switch {
	case errors.Is(err, filescan.ErrUnknown):
		err = api.Problemf(api.CodeNotFound, "", "%v", err)
	case errors.Is(err, filescan.ErrSize):
		err = api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	return f, err
}
