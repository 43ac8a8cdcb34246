package reparent

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

func TestUplinkStaysWithParentThatAnswersDuringProbe(t *testing.T) {
	for parentAnswers, want := range map[bool]identity.Site{true: "440100", false: "440000"} {
		synctest.Test(t, func(t *testing.T) {
			tree := &topology.Lineage{}
			tree.Set(&topology.Document{Version: 1, Top: "440000", Places: map[identity.Site]topology.Place{
				"440106": {Parent: "440100", Direct: true},
			}})
			lastHeartbeat := time.Now()
			selector := &ParentSelector{
				Site:          "440106",
				Tree:          tree,
				Logger:        slog.New(slog.DiscardHandler),
				LastHeartbeat: func() time.Time { return lastHeartbeat },
				Probe: func(context.Context, identity.Site) error {
					if parentAnswers {
						lastHeartbeat = time.Now()
					}
					return nil
				},
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			selector.Watch(ctx, selector.Current())
			if got := selector.Current().Site; got != want {
				t.Errorf("the parent answers (%v): got the uplink at %s, want %s", parentAnswers, got, want)
			}
		})
	}
}
