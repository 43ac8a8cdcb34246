package logreader

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/valyala/fastjson"
)

func TestValues(t *testing.T) {
	f := func(text, want string, bad uint64) {
		t.Helper()
		v := objectScanner{in: bufio.NewReader(strings.NewReader(text))}
		var got []string
		for {
			one, err := v.next()
			if errors.Is(err, io.EOF) {
				break
			}
			got = append(got, string(one))
		}
		if s := strings.Join(got, " "); s != want || v.damaged != bad {
			t.Errorf("%q\n got %s, %d bad\nwant %s, %d bad", text, s, v.damaged, want, bad)
		}
	}
	f("{\"a\":1}\n{\"b\":2}\n", `{"a":1} {"b":2}`, 0)
	f(`[{"a":1},{"b":{"c":"}"}}]`, `{"a":1} {"b":{"c":"}"}}`, 0)
	f("{\n  \"a\": {\n    \"b\": 1\n  }\n}\n", "{\n  \"a\": {\n    \"b\": 1\n  }\n}", 0)
	f(`{"a":"\"{"}`, `{"a":"\"{"}`, 0)
	f("{\"a\":\"cut\n{\"b\":2}\n", `{"b":2}`, 1)
	f("{\"a\":[1,\n{\"b\":2}\n", `{"b":2}`, 1)
	f("rubbish\n{\"b\":2}\nmore", `{"b":2}`, 2)
	f("{\"a\":1", "", 1)
	f("", "", 0)
}

func FuzzValues(f *testing.F) {
	f.Add([]byte("[{\"a\":\"\\\"}\"},\n{\"b\n{\"c\":1}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		v := objectScanner{in: bufio.NewReader(bytes.NewReader(text))}
		taken := 0
		for {
			one, err := v.next()
			if err != nil {
				break
			}
			if taken += len(one); one[0] != '{' || one[len(one)-1] != '}' || taken > len(text) {
				t.Fatalf("%q of %q", one, text)
			}
		}
		if fastjson.ValidateBytes(text) == nil && v.damaged > 0 && bytes.HasPrefix(text, []byte("{")) &&
			!bytes.Contains(text, []byte("\n")) {
			t.Errorf("%q is one object", text)
		}
	})
}
