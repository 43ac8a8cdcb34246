package unpack

import (
	"fmt"
	"io"
	"iter"
	"strings"
	"testing"
)

const mailHeader = "X-Mozilla-Status2: 0\r\nFrom: a@example.cn\r\nSubject: s\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"

func describeMembers(members iter.Seq[Member]) string {
	var lines []string
	for m := range members {
		var data []byte
		if m.Err == nil {
			data, m.Err = io.ReadAll(io.LimitReader(m.Content, 1<<10))
		}
		lines = append(lines, fmt.Sprintf("%s=%s,%t,%v", m.Name, data, m.IsFallback, m.Err))
		if len(lines) > 100 {
			break
		}
	}
	return strings.Join(lines, " ")
}

func TestAMailIsKnownByItsHeader(t *testing.T) {
	for name, c := range map[string]struct {
		head string
		want Kind
	}{
		"a digit in a field's name": {mailHeader, Mail},
		"a mailbox's first line":    {"From - Fri Jan  8 09:00:00 2027\r\n" + mailHeader, Mail},
		"a long header":             {"X-Spam: " + strings.Repeat("a\r\n b", 2000) + "\r\n" + mailHeader, Mail},
		"a list of fields":          {"C2: 45.33.10.7\nPort: 80\n", Text},
		"words like a signature":    {"BMW and MZ are makes\n", Text},
	} {
		if got := Detect([]byte(c.head)); got != c.want {
			t.Errorf("%s: got kind %d, want %d", name, got, c.want)
		}
	}
}

func TestEveryPartOfAMailIsYieldedWithItsName(t *testing.T) {
	for parts, want := range map[string]string{
		"--b\r\nContent-Type: a/b; name=\"=?gb2312?B?uL28/i5jZWI=?=\"\r\n\r\nx\r\n--b--":           "附件.ceb=x,false,<nil>",
		"--b\r\nContent-Disposition: attachment; filename*=gb2312''%B8%BD%BC%FE\r\n\r\nx\r\n--b--": "附件=x,false,<nil>",
		"--b\r\nContent-Disposition: attachment; filename=a b.txt\r\n\r\nx\r\n--b--":               "a b.txt=x,false,<nil>",
		"--other\r\n\r\nx\r\n--other--": "=,false,it is damaged or truncated",
		"--b\r\nContent-Type: multipart/alternative; boundary=c\r\n\r\n--c\r\n\r\nx\r\n" +
			"--c\r\nContent-Type: text/html\r\n\r\ny\r\n--c--\r\n--b--": "=x,true,<nil> =y,false,<nil>",
	} {
		message, err := OpenMail([]byte(mailHeader + parts))
		if got := describeMembers(message.Walk()); err != nil || got != want {
			t.Errorf("%.50q: got %q, %v, want %q", parts, got, err, want)
		}
	}
}

func makeWinmail() string {
	attribute := func(id, value string) string {
		return "\x02" + id + "\x00\x00" + string(rune(len(value))) + "\x00\x00\x00" + value + "\x00\x00"
	}
	return TNEFSignature + "\x01\x00" + attribute("\x02\x90", "") + attribute("\x10\x80", "a.txt\x00") + attribute("\x0f\x80", "x") +
		attribute("\x02\x90", "") + attribute("\x10\x80", "item\x00")
}

func TestWinmailYieldsItsAttachments(t *testing.T) {
	data := []byte(makeWinmail())
	const want = "a.txt=x,false,<nil> item=,false,its format is not supported"
	if got := describeMembers(Walk(Detect(data), "", data)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzWalk(f *testing.F) {
	f.Add([]byte(makeWinmail()))
	f.Add([]byte(mailHeader + "--b\r\n\r\nx\r\n--b--"))
	f.Add([]byte(CompoundSignature + strings.Repeat("\x00", 26) + "\x09" + strings.Repeat("\x00", 1505)))
	f.Fuzz(func(t *testing.T, data []byte) {
		if kind := Detect(data); !kind.NeedsSandbox() {
			describeMembers(Walk(kind, "", data))
		}
		describeMembers(Walk(ISO, "", data))
		if message, err := OpenMail(data); err == nil {
			describeMembers(message.Walk())
		}
		storages, _ := ReadCompound(data)
		for _, storage := range storages {
			for name, stream := range storage {
				if len(stream) > 3*len(data) {
					t.Errorf("the stream %q has %d bytes, in a file of %d", name, len(stream), len(data))
				}
			}
		}
	})
}
