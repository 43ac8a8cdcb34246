package integration

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/node/config"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/site/policy"
)

// Packs come with the program, from the directory, and from documents, which are refused with the place of what is
// wrong.
func TestPacksOfDirectoryAndDocuments(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "door.yaml"),
		[]byte("pack: door\nprograms: [door]\nread: \"{user} came in\"\nfields: {user.name: user}\n"),
		0o600); err != nil {
		t.Fatal(err)
	}
	packs, err := collectormod.OpenPacks(&config.Config{Packs: dir})
	if err != nil {
		t.Fatal(err)
	}
	const lift = "pack: lift\nmarker: [\"lift=\"]\npairs: [{}]\nfields: {user.name: who}\n---\npack: gate\nprograms: [gate]\nread: \"{user} left\"\nfields: {user.name: user}\n"
	doc := policy.Document{
		Key:     policy.Key{Issuer: "440100", Kind: policy.KindPacks, Name: "doors"},
		Version: 1,
		Body:    []byte(lift),
	}
	wrong := doc
	wrong.Name, wrong.Body = "wrong", []byte("pack: x\nread: \"{a}\"\nfields: {nowhere: a}\n")
	if _, refused := packs.Build([]policy.Document{doc, wrong}); len(refused) != 1 ||
		!strings.HasPrefix(refused[wrong.Key], `wrong:3:10: "nowhere" is no field`) {
		t.Fatalf("refused %v", refused)
	}
	install, refused := packs.Build([]policy.Document{doc})
	if len(refused) != 0 {
		t.Fatal(refused)
	}
	if _, err := install(context.Background()); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"sshd", "door", "lift", "gate"} {
		if !packs.Packs.Has(name) {
			t.Errorf("there is no pack %s", name)
		}
	}
}
