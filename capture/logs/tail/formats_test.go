package tail

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"fengsui/capture/logs/logstest"
)

func TestOldPositionsAndOtherFormats(t *testing.T) {
	const w3c, wide = "#Fields: a\n1\n", "o\x00n\x00e\x00\n"
	f, in := folder{t, t.TempDir()}, logstest.New(t)
	f.add("iis.log", w3c+"2\n")
	f.add("wide.log", wide+"\x00t\x00w\x00o\x00\n\x00")
	f.add("xml.log", "<Events>\n<Event>\n<a/>\n</Event><Event>")
	f.add("a.log.7z", "7z\xbc\xaf\x27\x1c\n")
	old := fmt.Sprintf(`[{"path":"x","id":"1:1","offset":%d,"head":%d,"length":%[1]d},{"path":"y","id":"1:2","offset":%[3]d,"head":%d,"length":%[3]d}]`,
		len(w3c), digest([]byte(w3c)), len(wide), digest([]byte(wide)))
	if err := in.Keep(positionKey, []byte(old)); err != nil {
		t.Fatal(err)
	}
	in.Start(config(f, nil))
	in.Committed(4)
	in.Stop()
	if got, want := in.Faults(),
		filepath.Join(f.dir, "a.log.7z")+": unreadable file 1"; !slices.Equal(got, []string{want}) {
		t.Errorf("faults %q", got)
	}
	f.add("xml.log", "<b/></Event></Events>")
	in.Start(config(f, nil))
	got := texts(in.Lines(5))
	if slices.Sort(got); !slices.Equal(got, []string{
		"#Fields: a", "2", "<Event><a/></Event>", "<Event><b/></Event>", "two",
	}) {
		t.Errorf("got %q", got)
	}
}
