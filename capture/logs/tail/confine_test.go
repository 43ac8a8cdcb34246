package tail

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestLinksDoNotLeadOutOfAScope(t *testing.T) {
	root := t.TempDir()
	at := func(name string) string { return filepath.Join(root, name) }
	if err := errors.Join(
		os.MkdirAll(at("logs/keys"), 0o700), os.WriteFile(at("logs/a.log"), nil, 0o600),
		os.WriteFile(at("logs/keys/k"), nil, 0o600), os.WriteFile(at("secret"), nil, 0o600),
		os.Symlink(at("logs/a.log"), at("logs/inside.log")), os.Symlink(at("secret"), at("logs/outside.log")),
		os.Symlink("keys/k", at("logs/key.log")),
	); err != nil {
		t.Fatal(err)
	}
	place := confinedFiles{
		localFiles{at("logs/*"), at("logs/*/*")},
		&Scope{Within: []string{at("logs")}, Except: []string{at("logs/keys")}},
	}
	if list, err := place.List(); err != nil || len(list) != 2 || list[0].Path != at("logs/a.log") ||
		list[1].Path != at("logs/inside.log") {
		t.Errorf("%v, %v", list, err)
	}
	for name, allowed := range map[string]bool{
		"logs/inside.log":  true,
		"logs/outside.log": false,
		"logs/key.log":     false,
	} {
		f, err := place.Open(at(name))
		if (err == nil) != allowed {
			t.Errorf("%s: %v", name, err)
		}
		if err == nil {
			_ = f.Close()
		}
	}
}
