package collect

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"strings"
	"testing"
	"unicode/utf16"
)

func encodeUTF16(text string) (encoded []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = binary.LittleEndian.AppendUint16(encoded, unit)
	}
	return encoded
}

// taskFile has the form in which Windows stores a task.
var taskFile = encodeUTF16("\ufeff" + `<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <Principals><Principal id="Author"><UserId>S-1-5-18</UserId></Principal></Principals>
  <Settings><Enabled>false</Enabled></Settings>
  <Actions Context="Author">
    <Exec><Command>"C:\Program Files\备份\a.exe"</Command><Arguments>/to "D:\a&amp;b"</Arguments></Exec>
    <ComHandler><ClassId>{00000000-0000-0000-0000-000000000001}</ClassId></ComHandler>
    <Exec><Command>cmd</Command></Exec>
  </Actions>
</Task>`)

func TestParseTask(t *testing.T) {
	items, err := parseTask(taskFile)
	if err != nil || len(items) != 2 {
		t.Fatalf("got %+v and %v, want two programs", items, err)
	}
	first := items[0]
	if first.Command != `"C:\Program Files\备份\a.exe" /to "D:\a&b"` || first.Program != `C:\Program Files\备份\a.exe` ||
		first.Account != "S-1-5-18" || !first.IsDisabled {
		t.Errorf("got %+v", first)
	}
	if _, err := parseTask(taskFile[:200]); err == nil {
		t.Error("a task that is cut off gives no error")
	}
}

func TestFindProgram(t *testing.T) {
	for command, want := range map[string]string{
		`"C:\Program Files\a b.exe" /x`:     `C:\Program Files\a b.exe`,
		`C:\Program Files\a b.exe -k x`:     `C:\Program Files\a b.exe`,
		`C:\Windows\system32\userinit.exe,`: `C:\Windows\system32\userinit.exe`,
		`\SystemRoot\drivers\a.sys`:         `\SystemRoot\drivers\a.sys`,
		"":                                  "",
	} {
		if got := findProgram(command); got != want {
			t.Errorf("findProgram(%q) = %q, want %q", command, got, want)
		}
	}
}

func TestAValueShowsWhatFollowsAZero(t *testing.T) {
	const stringType = 1
	text, err := decodeRegistryText(stringType, append(encodeUTF16("a.exe\x00hidden.exe\x00"), 0xd8))
	if err != nil || !strings.HasPrefix(text, "a.exe") || !strings.Contains(text, "hidden.exe") {
		t.Errorf("got %q and %v", text, err)
	}
}

// tcpTable is a MIB_TCPTABLE_OWNER_PID with a listener, a connection, and one that is closing.
var tcpTable, _ = hex.DecodeString("03000000" +
	"02000000" + "00000000" + "01bd0000" + "00000000" + "00000000" + "04000000" +
	"05000000" + "0a010011" + "c3500000" + "cb007109" + "01bb0000" + "d2040000" +
	"0b000000" + "0a010011" + "c3510000" + "cb007109" + "01bb0000" + "00000000")

func TestParseTCPTable(t *testing.T) {
	sockets := parseTCPTable(tcpTable, tcp4Row)
	if len(sockets) != 2 || !sockets[0].isListening || sockets[0].local.Port() != 445 || sockets[1].owner.PID != 1234 ||
		sockets[1].local != netip.MustParseAddrPort("10.1.0.17:50000") || sockets[1].remote != netip.MustParseAddrPort("203.0.113.9:443") {
		t.Errorf("got %+v", sockets)
	}
}

func FuzzWindowsFormats(f *testing.F) {
	f.Add(taskFile)
	f.Add(tcpTable)
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = parseTask(data)
		for valueType := range uint32(8) {
			text, _ := decodeRegistryText(valueType, data)
			if program := findProgram(text); !strings.Contains(text, program) {
				t.Errorf("the program %q is no part of %q", program, text)
			}
		}
		if n := len(parseTCPTable(data, tcp4Row)) + len(parseTCPTable(data, tcp6Row)); n > len(data)/12 {
			t.Errorf("%d sockets in %d bytes", n, len(data))
		}
	})
}
