package api

import (
	"reflect"
	"testing"
	"time"
)

type endpointPage struct {
	Limit int `query:"limit" default:"100"`
}

type endpointInput struct {
	endpointPage
	ID     string    `path:"id"`
	Text   string    `query:"q"`
	Since  time.Time `query:"since"`
	Levels []string  `query:"level,explode"`
	Ports  []int     `query:"ports"`
	Offset int       `query:"offset"`
	Body   Messages
}

func TestEncodeRequest(t *testing.T) {
	full := endpointInput{
		endpointPage: endpointPage{Limit: 5},
		ID:           "a/b c",
		Text:         "x&y",
		Since:        time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC),
		Levels:       []string{"high", "a,b"},
		Ports:        []int{22, 80},
		Offset:       7,
		Body:         Messages{Messages: []string{"m"}},
	}
	for name, c := range map[string]struct {
		in          endpointInput
		path, query string
	}{
		"every kind of field": {
			full, "/things/a%2Fb%20c",
			"level=high&level=a%2Cb&limit=5&offset=7&ports=22%2C80&q=x%26y&since=2026-01-02T03%3A04%3A05.000000006Z",
		},
		"zero is sent only where it overrides a default": {endpointInput{ID: "x"}, "/things/x", "limit=0"},
	} {
		got := encodeRequest("/things/{id}", c.in)
		if got.path != c.path || got.query.Encode() != c.query || !reflect.DeepEqual(got.body, c.in.Body) {
			t.Errorf("%s: %s?%s with body %v", name, got.path, got.query.Encode(), got.body)
		}
	}
	if got := encodeRequest("/things", NoInput{}); got.body != nil || len(got.query) != 0 {
		t.Errorf("no input: %+v", got)
	}
}
