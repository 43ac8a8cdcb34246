package cli

import (
	"testing"

	"fengsui/node/api"
	"fengsui/node/module/command"
)

func TestStatusCountsTheEventsThatWait(t *testing.T) {
	s := api.EventsStatus{
		Taken:    1000,
		Bytes:    36 << 20,
		BytesMax: 4 << 30,
		Classes:  []api.EventAccount{{Stored: 700, Waiting: 150}, {Stored: 100, Waiting: 50}},
	}
	if got := eventLines(command.Env{},
		s)[1]; got != "1000 taken, 200 wait for the store; their journal files take 36 of 4096 MB" {
		t.Error(got)
	}
}
