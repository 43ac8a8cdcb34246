package collector

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/logs"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// keeping returns a collector whose inputs each have a position, which is kept for ten days after they are removed.
func keeping(t *testing.T, names ...string) *Collector {
	cfg := collector(&memory{}, nil).cfg
	cfg.Dir, cfg.PositionRetention, cfg.Inputs = t.TempDir(), 10*day, nil
	c := New(cfg)
	for _, name := range names {
		noError(t, c.Add(t.Context(), Input{Name: name}))
		noError(t, c.inputByName(name).Keep("key", []byte(name)))
	}
	c.saveOwners()
	return c
}

func hasPosition(c *Collector, name string) bool {
	_, err := os.Stat(c.newInput(Input{Name: name}).positionFile("key"))
	return err == nil
}

func TestPositionsOfARemovedInputExpire(t *testing.T) {
	c, now := keeping(t, "stays", "cannot run", "removed", "returns"), time.Now()
	cfg := c.cfg
	cfg.Inputs, cfg.Configured = []Input{{Name: "stays"}}, func(name string) bool { return name == "cannot run" }
	pass := func(days int) {
		for range days {
			c, now = New(cfg), now.Add(day) // a restart forgets nothing
			c.expirePositions(now)
		}
	}
	if pass(10); c.Positions() != 4 {
		t.Fatalf("%d positions are left before their time", c.Positions())
	}
	noError(t, c.Add(t.Context(), Input{Name: "returns"}))
	c.Remove("returns")
	if pass(10); hasPosition(c, "removed") || !hasPosition(c, "returns") {
		t.Errorf("removed: %t, returned for a moment: %t", hasPosition(c, "removed"), hasPosition(c, "returns"))
	}
	if pass(11); c.Positions() != 2 || !hasPosition(c, "stays") || !hasPosition(c, "cannot run") ||
		len(c.owners.byInput) != 2 {
		t.Errorf("%d positions of %d inputs are left", c.Positions(), len(c.owners.byInput))
	}
}

func TestAClockThatJumpsExpiresNoPosition(t *testing.T) {
	c := keeping(t, "in")
	c.Remove("in")
	for _, at := range []time.Time{time.Unix(0, 0), time.Now(), time.Now().Add(1000 * day), time.Now()} {
		c.expirePositions(at)
	}
	if !hasPosition(c, "in") {
		t.Error("the position is gone")
	}
}

func TestOnlyPositionsWithAKnownOwnerExpire(t *testing.T) {
	for _, text := range []string{"", "{", `{"a":null,"b":{},"c":{"files":{"` + layoutsFile + `":true}}}`} {
		c := keeping(t, "read", "unread")
		layouts := filepath.Join(c.cfg.Dir, layoutsFile)
		noError(t, os.WriteFile(layouts, []byte("[]"), 0o600))
		noError(t, os.Remove(filepath.Join(c.cfg.Dir, ownersFile))) // as an earlier release left it
		if text != "" {
			noError(t, os.WriteFile(filepath.Join(c.cfg.Dir, ownersFile), []byte(text), 0o600))
		}
		c = New(c.cfg)
		_, err := c.newInput(Input{Name: "read"}).Position("key")
		noError(t, err)
		for i := range 11 {
			c.expirePositions(time.Now().Add(time.Duration(i) * day))
		}
		if _, err := os.Stat(layouts); err != nil || hasPosition(c, "read") || !hasPosition(c, "unread") {
			t.Errorf("%q: read: %t, unread: %t, %v", text, hasPosition(c, "read"), hasPosition(c, "unread"), err)
		}
	}
}

func TestPositionsExpireWithoutAnyInput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := keeping(t).cfg
		run := func(d time.Duration) *Collector {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			c := New(cfg)
			noError(t, c.Run(ctx))
			return c
		}
		cfg.Inputs = []Input{
			{
				Name: "in",
				Run:  script{run: func(_ context.Context, in logs.Intake) error { return in.Keep("key", []byte("7")) }},
			},
		}
		if !hasPosition(run(time.Second), "in") {
			t.Fatal("no position was kept")
		}
		var removed []string
		cfg.Inputs, cfg.RemoveFile = nil, func(path string) error {
			removed = append(removed, path)
			return os.Remove(path)
		}
		if hasPosition(run(11*day), "in") || len(removed) != 1 {
			t.Errorf("deleted: %v", removed)
		}
	})
}
