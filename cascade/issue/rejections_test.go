package issue

import (
	"log/slog"
	"testing"

	"fengsui/cascade/wire"
)

func TestARejectionIsListedUntilAVersionIsAccepted(t *testing.T) {
	var rejections Rejections
	s := &session{Client: &Client{cfg: ClientConfig{Logger: slog.New(slog.DiscardHandler), Rejections: &rejections}}}
	d := &wire.Document{Issuer: "440100", Kind: "ruleset", Name: "base"}
	for _, step := range []struct {
		outcome error
		want    Rejection
	}{
		{errNotNewer, Rejection{}},
		{wire.Refuse(wire.CodeRejected, "the table is full"), Rejection{Version: 2, Reason: "the table is full"}},
		{nil, Rejection{}},
	} {
		d.Version++
		if err := s.queueResult(d, step.outcome); err != nil {
			t.Fatal(err)
		}
		if got := rejections.List()[KeyOf(d)]; got != step.want {
			t.Errorf("after %v: got %+v, want %+v", step.outcome, got, step.want)
		}
	}
}
