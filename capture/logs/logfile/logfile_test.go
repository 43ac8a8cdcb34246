package logfile

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"
	"golang.org/x/text/encoding/unicode"
)

func records(src io.Reader, most int) (out []string, err error) {
	r, err := NewReader(src)
	if err != nil {
		return nil, err
	}
	r.Max = most
	for {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			return out, nil
		} else if err != nil {
			return out, err
		}
		if out = append(out, string(record)); r.Cut() {
			out[len(out)-1] += "…"
		}
	}
}

func pack(format, text string) string {
	var b bytes.Buffer
	var w io.WriteCloser
	switch format {
	case "gzip":
		w = gzip.NewWriter(&b)
	case "xz":
		w, _ = xz.WriterConfig{DictCap: 4096}.NewWriter(&b)
	case "zstd":
		w, _ = zstd.NewWriter(&b, zstd.WithEncoderConcurrency(1))
	case "lz4":
		w = lz4.NewWriter(&b)
	case "tar":
		t := tar.NewWriter(&b)
		_ = t.WriteHeader(&tar.Header{Name: "a.log", Size: int64(len(text))})
		w = t
	case "zip":
		z := zip.NewWriter(&b)
		f, _ := z.Create("a.log")
		_, _ = io.WriteString(f, text)
		_ = z.Close()
		return b.String()
	}
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.String()
}

func TestEveryEncodingGivesTheSameRecords(t *testing.T) {
	hole, long := strings.Repeat("\x00", 70001), strings.Repeat("x", 3000)
	one, two := "<Event xmlns='x'><EventID>1</EventID></Event>", "<Event><Data>上\u0a0a</Data></Event>"
	for text, want := range map[string][]string{
		"": nil,
		"10:00 登录失败\r\n\r\n10:01 😀 上\r\nend": {"10:00 登录失败", "10:01 😀 上", "end"},
		"one\rtwo\r":               {"one", "two"},
		"one\rstill\ntwo\n":        {"one\rstill", "two"},
		"one\n" + hole + "two\n":   {"one", "two"},
		"one\n" + long + "\ntwo\n": {"one", long[:100] + "…", "two"},
		"<?xml version='1.0'?>\r\n<Events>" + one + two + "</Events>": {one, two},
		one + "\r\n" + two + one: {one, two, one},
		"<Events>\n <Event\nxmlns='x'>\n  <Data>a\nb</Data>\n </Event>\n</Events>\n": {
			"<Event xmlns='x'><Data>a&#10;b</Data></Event>",
		},
		"<Event>" + long +
			"</Event>" + one: {"<Event>" + long[:93] + "…", one},
		"<Event xmlns='x'><Sys\n" + one: {"<Event xmlns='x'><Sys ", one},
	} {
		files := []string{text, utf8BOM + text, hole + text}
		for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
			for _, mark := range []unicode.BOMPolicy{unicode.UseBOM, unicode.IgnoreBOM} {
				wide, _ := unicode.UTF16(order, mark).NewEncoder().String(text)
				files = append(files, wide, hole[1:]+wide)
			}
		}
		for i, file := range files {
			sources := []io.Reader{strings.NewReader(file)}
			if len(file) < len(hole)-1 {
				sources = append(sources, iotest.OneByteReader(strings.NewReader(file)))
			}
			if u, err := Unpack(strings.NewReader(file)); err != nil {
				t.Errorf("%.30q, form %d: %v", text, i, err)
			} else {
				sources = append(sources, u)
			}
			for j, src := range sources {
				if got, err := records(src, 100); err != nil || !slices.Equal(got, want) {
					t.Errorf("%.30q, form %d, source %d: %.120q, %v", text, i, j, got, err)
				}
			}
		}
	}
}

func TestPackedFilesAreReadOrNamed(t *testing.T) {
	const text = "one\ntwo\n"
	files := []string{
		pack("gzip", pack("tar", text)),
		pack("zip", pack("gzip", text)),
		"\x42\x5a\x68\x39\x31\x41\x59\x26\x53\x59\xa7\x14\x2b\x77\x00\x00\x02\xc1\x80\x00\x10\x02\x01\x84\x80\x20\x00\x21\x80\x0c\x02\x38\xf5\x1b\x8b\xb9\x22\x9c\x28\x48\x53\x8a\x15\xbb\x80",
	}
	for _, format := range []string{"gzip", "xz", "zstd", "lz4", "zip"} {
		files = append(files, pack(format, text))
	}
	for i, file := range files {
		if got, err := records(iotest.HalfReader(strings.NewReader(file)),
			0); err != nil || !slices.Equal(got, []string{"one", "two"}) {
			t.Errorf("file %d: %q, %v", i, got, err)
		}
		if _, err := records(strings.NewReader(file[:len(file)/2]), 0); !errors.Is(err, ErrDamaged) {
			t.Errorf("half of file %d: %v", i, err)
		}
	}
	field := func(s string, n int) string { return s + strings.Repeat("\x00", n-len(s)) }
	wtmp := field("\x07", 4) + field("\x39\x30", 4) + field("pts/0", 32) + field("ts/0root", 36) +
		field("203.0.113.8", 264) + field("\x91\x22\x33\x69", 44)
	for file, want := range map[string]string{
		"7z\xbc\xaf\x27\x1c": "7z",
		"Rar!\x1a\x07\x00":   "RAR",
		"LPKSHHRH":           "journal",
		wtmp:                 "binary",
		pack("zip", wtmp):    "a.log: ",
		"ElfFile\x00":        "EVTX",
	} {
		if _, err := records(strings.NewReader(file),
			0); !errors.Is(err, ErrUnreadable) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	const evtx = "ElfFile\x00\x00\x00\x01"
	u, err := Unpack(strings.NewReader(pack("gzip", evtx)))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(u); err != nil || string(got) != evtx {
		t.Errorf("%q, %v", got, err)
	}
}

func FuzzReader(f *testing.F) {
	for _, s := range []string{"a\r\nb\x00c", "\xff\xfea\x00\n\x00", "<Events><Event>\n</Event>", pack("gzip", "a\n")} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, file string) {
		got, _ := records(strings.NewReader(file), 40)
		for _, record := range got {
			if len(record) > 40+len("…") || strings.ContainsAny(record, "\n\x00") {
				t.Errorf("record %q", record)
			}
		}
	})
}
