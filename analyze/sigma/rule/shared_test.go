package rule

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// TestSigmaHQ reads the rules of SigmaHQ in the test data.
func TestSigmaHQ(t *testing.T) {
	root := testenv.Data(t, "sigma")
	read, refused := 0, 0
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".yml") {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		rules, errs := Read(filepath.Base(path), text, Options{})
		read += len(rules)
		for _, e := range errs {
			refused++
			t.Log(e)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if t.Logf("%d rules read, %d refused", read, refused); refused*50 > read {
		t.Errorf("more than 2 %% are refused")
	}
}
