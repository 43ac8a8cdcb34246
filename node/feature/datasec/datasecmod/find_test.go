package datasecmod

import (
	"os"
	"path/filepath"
	"testing"

	"fengsui/analyze/dataclass"
)

func TestFindListsWhatItCouldNotRead(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{
		"guarded.xlsx": "\x02\x9c\x00\xe7",
		"short.doc":    `{\rtf1 a`,
		"clean.txt":    "a",
		"program":      "\x7fELF\x00",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	documents := map[bool]int{}
	found, err := examineFiles(t.Context(), dataclass.Builtin(), dir, func(isDocument bool) { documents[isDocument]++ })
	if err != nil || len(found) != 2 || found[0].ReadError != "its format is not supported" ||
		found[1].ReadError != "it is damaged or truncated" || documents[false] != 1 {
		t.Errorf("%v, %v, %v", found, documents, err)
	}
}
