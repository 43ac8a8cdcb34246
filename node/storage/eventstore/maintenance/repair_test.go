package maintenance

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestRepairFindsDamageToEachFile damages every file of one day in turn.
func TestRepairFindsDamageToEachFile(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	root, today := filled(t)
	whole, day := filepath.Join(root, "logs"), today.Add(-24*time.Hour).Format(dayLayout)
	must(SignDays(t.Context(), whole, today.Add(26*time.Hour), sign, signed))
	if done, err := Repair(t.Context(), whole, "no space left in data/partitions/"+day+"/datadb/0123456789ABCDEF",
		signed); err != nil || len(done) > 0 {
		t.Fatalf("a sound store: %+v, %v", done, err)
	}
	var names []string
	must(fs.WalkDir(os.DirFS(whole), partitionsDir+"/"+day, func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			names = append(names, name)
		}
		return err
	}))
	if len(names) < 15 {
		t.Fatalf("only %v", names)
	}
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(whole, name))
		must(err)
		for way, content := range map[string][]byte{
			"zeroed":  make([]byte, len(b)),
			"cut":     b[:len(b)/2],
			"deleted": nil,
		} {
			if content != nil && string(content) == string(b) {
				continue
			}
			dir := t.TempDir()
			for _, folder := range []string{partitionsDir + "/" + day, "manifests"} {
				must(os.CopyFS(filepath.Join(dir, folder), os.DirFS(filepath.Join(whole, folder))))
			}
			path, later := filepath.Join(dir, name), time.Now().Add(time.Minute)
			if content == nil {
				must(errors.Join(os.Remove(path), os.Chtimes(filepath.Dir(path), later, later)))
			} else {
				must(errors.Join(os.WriteFile(path, content, 0o600), os.Chtimes(path, later, later)))
			}
			if done, err := Repair(t.Context(), dir,
				"", signed); err != nil || len(done) != 1 || !strings.HasPrefix(path, done[0].Path) {
				t.Errorf("%s %s: %+v, %v", name, way, done, err)
			}
			if done, err := Repair(t.Context(), dir, "", signed); err != nil || len(done) > 0 {
				t.Errorf("%s %s, again: %+v, %v", name, way, done, err)
			}
		}
	}

	// The engine starts without a part that it has blamed, and with a list that was made anew.
	list, err := listParts(dayPath(whole, day))
	must(errors.Join(err,
		os.WriteFile(filepath.Join(dayPath(whole, today.Format(dayLayout)), "datadb", partsFile), nil, 0o600)))
	if done, err := Repair(t.Context(), whole,
		"FATAL: data/partitions/"+day+"/"+list[0]+"/index.bin: cannot decompress",
		signed); err != nil || len(done) != 2 {
		t.Fatalf("%+v, %v", done, err)
	}
	s, _ := open(t, root)
	if n := count(t, s); n != lines/3*2 {
		t.Errorf("%d events are left", n)
	}
}
