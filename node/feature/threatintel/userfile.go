package threatintel

import (
	"bytes"
	"context"
	"io"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/notice"
	"fengsui/analyze/intel/threat"
	"fengsui/node/infra/noticefile"
)

// ReadUserFile is like [feed.ReadFile], but also takes a notice as a document, a page or a saved mail.
func ReadUserFile(ctx context.Context, name string, r io.Reader, all *threat.Collection, columns table.Mapping) (feed.Reading, error) {
	// A larger file is no document, and is read as a stream.
	head, err := io.ReadAll(io.LimitReader(r, noticefile.BytesMax+1))
	if err != nil {
		return feed.Reading{}, err
	}
	if len(bytes.TrimSpace(head)) == 0 {
		return feed.Reading{}, notice.ErrEmpty
	}
	converted, err := noticefile.Convert(ctx, name, head)
	if err != nil {
		return feed.Reading{}, err
	}
	if converted == nil {
		return feed.ReadFile(io.MultiReader(bytes.NewReader(head), r), all, columns)
	}
	reading, err := feed.ReadFile(strings.NewReader(converted.Text), all, columns)
	if converted.Warning != nil {
		all.CountSkipped()
		reading.Incomplete = true
		reading.Losses = append(reading.Losses, document.Loss{What: "part of the file", Why: converted.Warning.Error(), Count: 1})
	}
	var withheld document.Losses
	for _, c := range converted.Withheld {
		withheld.Add("value", c.Reason.English(), c.Value)
		reading.Incomplete = reading.Incomplete || c.Reason.IsDoubt()
	}
	reading.Losses = append(reading.Losses, withheld.List()...)
	return reading, err
}
