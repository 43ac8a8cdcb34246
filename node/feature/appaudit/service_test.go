package appaudit

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/node/site/policy"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestARestartLosesNoCountAndRepeatsNoAlert(t *testing.T) {
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	var export event.Event
	export.Reset("json", time.Now())
	export.Class = event.ClassLog
	for name, text := range map[string]string{
		"app":       "shop",
		"user.name": "li.xiaona",
		"path":      "/export",
		"rows":      "5000",
	} {
		export.Str(export.Name(name), text)
	}
	alerts := 0
	cfg := Config{
		Node:         "n1",
		Observations: lwwstoretest.New(t, "440106"),
		File:         filepath.Join(t.TempDir(), "business"),
		Sealer:       sealer,
		InstallDetector: func(d engine.Detector) {
			d.(engine.EventDetector).NewJudge(func(*alert.Alert) { alerts++ }).Event(&export)
		},
	}
	const shop = "system: shop\nlogs: {app: shop}\nhours: always\n"
	docs := []policy.Document{
		{Key: policy.Key{Issuer: "440106"}, Body: []byte(shop + "off: bulk-export")},
		{Key: policy.Key{Issuer: "440000"}, Body: []byte(shop)},
	}
	for range 2 {
		b := New(cfg)
		apply, refused := b.Build(docs)
		_, err := apply(t.Context())
		if err := errors.Join(err, b.Save()); err != nil || refused[docs[0].Key] == "" {
			t.Fatalf("%v; refused: %v, want the county's", err, refused)
		}
	}
	if list, err := New(cfg).List(export.When(),
		1); err != nil || len(list) != 1 || list[0].Rows != 10_000 || alerts != 1 {
		t.Errorf("%v, %d alerts, %v", list, alerts, err)
	}
	if kept, err := os.ReadFile(cfg.File); err != nil || bytes.Contains(kept, []byte("li.xiaona")) {
		t.Errorf("what was learnt is not sealed: %v", err)
	}
}

func TestUsageSurvivesAFullStore(t *testing.T) {
	sealer, err := gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	var visit event.Event
	visit.Reset("json", time.Now())
	visit.Class = event.ClassLog
	for name, text := range map[string]string{"app": "shop", "user.name": "clerk", "path": "/list", "rows": "7"} {
		visit.Str(visit.Name(name), text)
	}
	var detector engine.EventDetector
	full := lwwstoretest.Open(t, lwwstore.Config{Site: "440106", Path: filepath.Join(t.TempDir(), "full.db"), Bytes: 1})
	cfg := Config{
		Node:            "n1",
		Observations:    full,
		File:            filepath.Join(t.TempDir(), "business"),
		Sealer:          sealer,
		InstallDetector: func(d engine.Detector) { detector = d.(engine.EventDetector) },
	}
	svc := New(cfg)
	apply, _ := svc.Build([]policy.Document{{Key: policy.Key{Issuer: "440106"}, Body: []byte("system: shop\nlogs: {app: shop}\n")}})
	if _, err := apply(t.Context()); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		detector.NewJudge(func(*alert.Alert) {}).Event(&visit)
		if err := svc.Save(); !errors.Is(err, lwwstore.ErrFull) {
			t.Fatalf("got %v, want a full store", err)
		}
	}
	if _, err := svc.List(visit.When(), 1); err != nil {
		t.Errorf("the list fails while the store is full: %v", err)
	}

	cfg.Observations = lwwstoretest.New(t, "440106")
	withSpace := New(cfg)
	svc.cfg, svc.byAccount, svc.byRole = cfg, withSpace.byAccount, withSpace.byRole
	if list, err := svc.List(visit.When(), 1); err != nil || len(list) != 1 || list[0].Rows != 14 {
		t.Errorf("got %+v and %v, want the 14 rows of both visits", list, err)
	}
}
