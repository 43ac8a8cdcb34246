package doctor

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/tampertest"
)

// signAsNewRoot signs text with a new root certificate, and returns the file's lines and the root's fingerprint.
func signAsNewRoot(t *testing.T, text string) (lines []string, fingerprint gmcrypto.Fingerprint) {
	t.Helper()
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	root, err := identity.NewRoot(key, "440000", "广东省", time.Now().Add(-day), 2*day)
	if err != nil {
		t.Fatal(err)
	}
	file, err := sign(text, time.Now(), signer{key, root})
	if err != nil {
		t.Fatal(err)
	}
	return slices.Collect(strings.Lines(file)), root.Fingerprint()
}

func TestNoEditedReportVerifiesUnderItsRoot(t *testing.T) {
	lines, root := signAsNewRoot(t, "check,result\naudit,met\nbackup,MISSING\nclock,met\n")
	foreign, _ := signAsNewRoot(t, "backup,met\n")
	original := strings.Join(lines, "")
	if s, err := Verify(original); err != nil || s.Root != root {
		t.Fatalf("the honest report: got %+v, %v, want the root %s", s, err, root)
	}
	random := rand.New(rand.NewPCG(1, 2))
	change := func(line string) string { return string(tampertest.EditBytes(random, []byte(line))) }
	for range 500 {
		edited := strings.Join(tampertest.EditList(random, lines, foreign, change), "")
		if s, err := Verify(edited); err == nil && s.Root == root && edited != original {
			t.Errorf("got no error for %q, want one", edited)
		}
	}
}
