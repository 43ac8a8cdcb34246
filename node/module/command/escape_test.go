package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/document/usertext"
)

const textWithControls = "门户\x1b[31m\u009b2J\u202e\x7f\r网站"

func hasRawControl(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && usertext.IsControl(r) })
}

func TestNoFormatPrintsControlCharacters(t *testing.T) {
	row := map[string]string{"title": textWithControls}
	printRow := func(f *Flags) error {
		f.Notef("%s\n", textWithControls)
		if !*f.JSON {
			f.Printf("%s\n", textWithControls)
		}
		return Present(f, row, nil, func(row map[string]string) string { return row["title"] })
	}
	for _, onTerminal := range []bool{false, true} {
		for _, line := range []string{"", "--json", "-o json", "-o jsonl", "-o csv"} {
			stdout, stderr, err := execute(t.Context(), Env{Terminal: onTerminal}, "x show", line, nil, printRow)
			if err != nil || hasRawControl(stdout+stderr) || !strings.Contains(stdout, "网站") {
				t.Errorf("%q, terminal %v: %q, %q, %v", line, onTerminal, stdout, stderr, err)
			}
			if !strings.Contains(line, "json") {
				continue
			}
			var decoded map[string]string
			if err := json.Unmarshal([]byte(stdout), &decoded); err != nil || decoded["title"] != textWithControls {
				t.Errorf("%q changes the value to %q: %v", line, decoded, err)
			}
		}
	}
}

func TestAFileIsEscapedOnATerminalAndUnchangedInAPipe(t *testing.T) {
	const file = textWithControls + "\r"
	for _, line := range []string{"", "-o json"} {
		piped, _, err := execute(t.Context(), Env{}, "x export", line, nil, printing(file))
		if err != nil || piped != file {
			t.Errorf("%q in a pipe: %q, %v", line, piped, err)
		}
		shown, _, err := execute(t.Context(), Env{Terminal: true}, "x export", line, nil, printing(file))
		if err != nil || shown != usertext.EscapeControls(file) {
			t.Errorf("%q on a terminal: %q, %v", line, shown, err)
		}
	}
}

func FuzzEscapingInPieces(f *testing.F) {
	for size := range uint8(4) {
		f.Add(textWithControls+"\r\n\xe2\x80", size)
	}
	f.Fuzz(func(t *testing.T, text string, size uint8) {
		var out bytes.Buffer
		w := &escapingWriter{out: &out}
		for piece := range slices.Chunk([]byte(text), int(size)+1) {
			fmt.Fprintf(w, "%s", piece)
		}
		if err := w.flush(); err != nil || out.String() != usertext.EscapeControls(text) {
			t.Fatalf("%q in pieces of %d becomes %q: %v", text, int(size)+1, &out, err)
		}
	})
}
