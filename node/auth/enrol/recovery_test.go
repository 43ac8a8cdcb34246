package enrol

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/gmcrypto"
)

func TestRecoveryKeyAsPeopleCopyIt(t *testing.T) {
	text, pub, err := newRecoveryKey()
	if err != nil {
		t.Fatal(err)
	}
	if groups := strings.Split(text, "-"); len(groups) != 11 || len(groups[10]) != 5 {
		t.Errorf("the key is written as %q", text)
	}
	other := "A"
	if strings.HasPrefix(text, "A") {
		other = "B"
	}
	for name, c := range map[string]struct {
		text string
		want string // in the error; "" = accepted
	}{
		"as printed":         {text, ""},
		"in small letters":   {strings.ToLower(text), ""},
		"with blanks":        {" " + strings.ReplaceAll(text, "-", "  ") + "\r\n", ""},
		"digits for letters": {strings.NewReplacer("O", "0", "I", "1", "B", "8").Replace(text), ""},
		"one letter wrong":   {other + text[1:], "has a typo"},
		"a group missing":    {text[6:], "11 groups"},
		"nothing":            {"", "11 groups"},
	} {
		t.Run(name, func(t *testing.T) {
			k, err := ParseRecovery(c.text)
			switch {
			case c.want == "" && (err != nil || !k.Public().Equal(pub)):
				t.Errorf("refused: %v", err)
			case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
				t.Errorf("%v, want %q", err, c.want)
			}
		})
	}
}

func TestASiteComesBackFromItsRecoveryKey(t *testing.T) {
	cfg := rootConfig(filepath.Join(t.TempDir(), "p1"))
	var shown []string
	cfg.ShowRecoveryKey = func(key string) { shown = append(shown, key) }
	for range 2 {
		if err := Create(cfg); err != nil {
			t.Fatal(err)
		}
	}
	if len(shown) != 1 {
		t.Fatalf("the recovery key was shown %d times", len(shown))
	}
	old := mustLoad(t, cfg.Dir, "")
	kept, err := old.Recoverable()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(cfg.Dir); err != nil { // every machine is gone
		t.Fatal(err)
	}
	key, err := ParseRecovery(shown[0])
	if err != nil {
		t.Fatal(err)
	}
	anew := rootConfig(filepath.Join(t.TempDir(), "p9"))
	anew.Node = "n9"
	stranger, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := kept.Open(stranger); err == nil ||
		!strings.Contains(err.Error(), "does not open the backup of 440000") {
		t.Errorf("another key: %v", err)
	}
	foreign := anew
	foreign.Site = "450000"
	if err := Restore(foreign, kept,
		key); err == nil || !strings.Contains(err.Error(), "a backup of 440000, not of 450000") {
		t.Errorf("another site's backup: %v", err)
	}
	for range 2 {
		if err := Restore(anew, kept, key); err != nil {
			t.Fatal(err)
		}
	}
	c := mustLoad(t, anew.Dir, "")
	sealed := old.Sealer.Seal(nil, []byte("alert"), nil)
	if b, err := c.Sealer.Open(nil, sealed, nil); err != nil || string(b) != "alert" {
		t.Errorf("what the old site sealed does not open: %v", err)
	}
	if !c.SiteKey().Public().Equal(old.SiteKey().Public()) || c.Recovery == nil || !c.Recovery.Equal(old.Recovery) {
		t.Error("the restored site has other keys")
	}
	if peer, err := old.Trust.Verify(c.Chain(), now); err != nil || peer.String() != "440000/n9" {
		t.Errorf("the old site's trust sees %s: %v", peer, err)
	}
}
