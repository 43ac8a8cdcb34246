package dryrun

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

const misspelt = "alert tcp any any -> any any (\n\n  content:\"a\"; \\\n  msg:\"烽燧\"; wihtin:4;\n  sid:1;)"

func header(content string) string {
	return `alert http any any -> any any (flow:to_server; http.header; content:"` + content + `"; sid:1;)`
}

func TestAMistakeIsPlacedInTheDraft(t *testing.T) {
	if got := new(Runner).Check(misspelt); len(got) != 1 || got[0].Line != 4 || got[0].Column != 13 ||
		got[0].Suggestion != "within" {
		t.Errorf("%+v", got)
	}
}

func TestADraftIsTriedBesideTheRuleItWas(t *testing.T) {
	got, err := new(Runner).Try(t.Context(), api.TrialRequest{
		RuleDraft: api.RuleDraft{Text: header("${")},
		Previous:  header("${jndi:"),
		Capture:   sampledata.Capture(),
	})
	if err != nil {
		t.Fatal(err)
	}
	before := map[bool]int{}
	for _, h := range got.Hits {
		if before[h.PreviousMatched]++; !h.DraftMatched || h.Matched != "${" {
			t.Errorf("%+v", h)
		}
	}
	if before[true] == 0 || before[false] == 0 || got.Matches != uint64(len(got.Hits)) || got.Packets == 0 {
		t.Errorf("%+v", got)
	}
	got, err = new(Runner).Try(t.Context(), api.TrialRequest{
		RuleDraft: api.RuleDraft{Text: header("nowhere")},
		Capture:   sampledata.Capture(),
	})
	if err != nil || !strings.Contains(got.Miss, "nowhere") {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestATrialIsBounded(t *testing.T) {
	var bomb bytes.Buffer
	z, _ := gzip.NewWriterLevel(&bomb, gzip.BestSpeed)
	_, _ = z.Write(make([]byte, captureBytesMax+1))
	_ = z.Close()
	var b Runner
	try := func(text string, capture []byte, want api.Code) {
		t.Helper()
		if _, err := b.Try(t.Context(), api.TrialRequest{
			RuleDraft: api.RuleDraft{Text: text},
			Capture:   capture,
		}); api.CodeOf(err) != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
	try(header("a"), bomb.Bytes(), api.CodeTooLarge)
	try(header("a"), []byte("no capture at all, but long enough for a header"), api.CodeBadRequest)
	try(`alert dns any any -> any any (dns.query; dataset:isset,x,type string,load passwd; sid:1;)`,
		sampledata.Capture(), api.CodeBadRequest)
	b.running.Lock()
	try(header("a"), sampledata.Capture(), api.CodeBusy)
}

func FuzzCheck(f *testing.F) {
	f.Add(misspelt)
	f.Add(" \\\n\u3000x")
	f.Fuzz(func(t *testing.T, draft string) {
		for _, m := range new(Runner).Check(draft) {
			if m.Line < 1 || m.Line > 1+strings.Count(draft, "\n") || m.Column < 1 {
				t.Errorf("%+v", m)
			}
		}
	})
}
