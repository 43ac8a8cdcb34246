package filescanmod

import (
	"context"
	"net/url"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/filescan"
)

// ListSamples lists analysed files.
func ListSamples(ctx context.Context, c *api.Client, f filescan.Filter) (filescan.Page, error) {
	return api.Get[filescan.Page](ctx, c, RouteSamples, url.Values{
		"verdict": {f.Verdict},
		"text":    {f.Text},
		"offset":  {strconv.Itoa(f.Offset)},
		"limit":   {strconv.Itoa(f.Limit)},
	})
}

// GetSample returns the report for one file.
func GetSample(ctx context.Context, c *api.Client, digest string) (filescan.File, error) {
	return api.Get[filescan.File](ctx, c, api.FillRoute(RouteSample, digest), nil)
}

// AnalyzeSample submits a file for analysis.
func AnalyzeSample(ctx context.Context, c *api.Client, u SampleUpload) (filescan.File, error) {
	return api.Post[filescan.File](ctx, c, RouteSamples, u)
}
