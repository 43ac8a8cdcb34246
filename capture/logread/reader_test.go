package logread

import (
	"bytes"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/normalize"
)

func builtin(t testing.TB) *normalize.Packs {
	set, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		t.Fatal(err)
	}
	return normalize.NewPacks(set)
}

func TestOrdinaryLinesAndNamedEncodings(t *testing.T) {
	r, now := New(builtin(t), &Memory{}), time.Now()
	var e event.Event
	from, line := &logs.Sender{}, []byte(
		"<38>Nov 12 10:00:01 gw sshd[8]: Failed password for 张伟 from 203.0.113.8 port 22 ssh2")
	if n := testing.AllocsPerRun(20, func() { r.Line(from, line, now, &e) }); n > 0 {
		t.Errorf("%v allocations a line", n)
	}
	for _, c := range [][3]string{
		{logs.Big5, "\xb1\x69\xb0\xb6", "張偉"},
		{logs.Latin1, "M\xfcller", "Müller"},
		{logs.GB18030, "да", "写邪"},
		{logs.UTF8, "лΰ", "лΰ"},
		{"", "登录\xe5\xa4", `登录\xe5\xa4`},
	} {
		if r.Line(&logs.Sender{Encoding: c[0]}, []byte(c[1]), now,
			&e); e.Text(event.EventOriginal) != c[2] || e.Time != 0 {
			t.Errorf("%q: %s", c, e.AppendJSON(nil))
		}
	}
}

func FuzzLines(f *testing.F) {
	f.Add([]byte("#Fields: date time c-ip\n2020-11-12 02:00:06 ::1\n2020-11-12T02:00:01Z stdout P a\n{\"log\":\"message repeated 2 times: [ x]\",\"ident\":\"a\"}"))
	f.Add([]byte("type=EXECVE msg=audit(1600000000.0:7): a0[0]=61 a0[1]=62\n\xd0\xbb\xce\xb0"))
	f.Add([]byte("<38>Nov 12 10:00:01 gw sshd[8]: message repeated 2 times: [ x]\n<38>Nov 12 10:00:02 gw last message repeated 3 times"))
	packs := builtin(f)
	f.Fuzz(func(t *testing.T, text []byte) {
		m, from, now := &Memory{}, &logs.Sender{}, time.Now()
		r := New(packs, m)
		var e event.Event
		for line := range bytes.SplitSeq(text, []byte("\n")) {
			r.Line(from, line, now, &e)
		}
		if r.Flush(now, now, &e, func(*logs.Sender) {}); m.HasPending() || m.pendingBytes != 0 {
			t.Errorf("%d bytes are left after a flush", m.pendingBytes)
		}
	})
}
