package activity

import (
	"context"
	"encoding/binary"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/asm"
	"golang.org/x/sys/unix"

	"fengsui/internal/testenv"
)

// These records are made up. TestAuditInAGuest reads those of a real kernel.
func TestAuditRecordsAreJoined(t *testing.T) {
	const who = ` arch=c000003e success=yes a0=55d0 ppid=7 pid=8 auid=1000 uid=33 comm="sh" exe=2F746D702F612062 `
	var got []Activity
	pending := pendingCalls{}
	for _, r := range []struct {
		kind           uint16
		serial, fields string
	}{
		{unix.AUDIT_SYSCALL, "1", who + `key="fengsui-exec"`},
		{unix.AUDIT_SYSCALL, "2", who + `key="fengsui-connect"`},
		{unix.AUDIT_EXECVE, "1", ` argc=3 a0="sh" a1="cafe" a2_len=10 a2[0]=696420`},
		{unix.AUDIT_SOCKADDR, "2", ` saddr=0200115CCB0071090000000000000000`},
		{unix.AUDIT_EXECVE, "1", ` a2[1]=2D75`},
		{unix.AUDIT_SYSCALL, "3", who + `key="somebody-watches-accept"`},
		{unix.AUDIT_SOCKADDR, "3", ` saddr=0200115CCB0071090000000000000000`},
		{unix.AUDIT_SYSCALL, "4", who + `key="fengsui-connect"`},
		{unix.AUDIT_SOCKADDR, "4", ` saddr=01002F72756E2F6E736364`},
		{unix.AUDIT_EOE, "1", " "},
		{unix.AUDIT_EOE, "2", " "},
		{unix.AUDIT_EOE, "3", " "},
		{unix.AUDIT_EOE, "4", " "},
		{unix.AUDIT_EOE, "5", " "},
	} {
		if a, whole := pending.add(r.kind, "audit(1700000000.123:"+r.serial+"):"+r.fields); whole {
			got = append(got, a)
		}
	}
	want := slices.Repeat([]Activity{{PID: 8, Parent: 7, UID: 33, Name: "sh", Executable: "/tmp/a b", LoginUID: "1000"}}, 2)
	want[0].Command, want[1].To = "sh cafe id -u", netip.MustParseAddrPort("203.0.113.9:4444")
	want[0].Args = []string{"sh", "cafe", "id -u"}
	if !reflect.DeepEqual(got, want) || len(pending) > 0 {
		t.Errorf("%+v\nwant %+v", got, want)
	}
}

func TestAConnectionUnderTheHostsOwnRule(t *testing.T) {
	for call, isConnect := range map[string]bool{
		"arch=c000003e syscall=42":       true,
		"arch=c000003e syscall=49":       false, // bind
		"arch=c00000b7 syscall=203":      true,
		"arch=40000003 syscall=102 a0=3": true,
		"arch=40000003 syscall=102 a0=2": false,
	} {
		pending := pendingCalls{}
		pending.add(unix.AUDIT_SYSCALL, "audit(1:1): "+call+` key="network"`)
		pending.add(unix.AUDIT_SOCKADDR, "audit(1:1): saddr=0200115CCB0071090000000000000000")
		_, reported := pending.add(unix.AUDIT_PROCTITLE, `audit(1:1): proctitle="nc"`)
		_, repeated := pending.add(unix.AUDIT_EOE, "audit(1:1): ")
		if reported != isConnect || repeated {
			t.Errorf("%s: reported %v, repeated %v", call, reported, repeated)
		}
	}
}

func TestAnEBPFRecordKeepsItsArgumentsApart(t *testing.T) {
	record := make([]byte, offsetArguments+argumentBytes)
	length := copy(record[offsetArguments:], "sh\x00-c\x00id -u\x00")
	binary.NativeEndian.PutUint32(record[offsetArgumentsLen:], uint32(length))
	got := decode(record)
	if want := []string{"sh", "-c", "id -u"}; !slices.Equal(got.Args, want) || got.Command != "sh -c id -u" {
		t.Errorf("decode gives %q and %q, want %q and their text", got.Args, got.Command, want)
	}
}

func FuzzAudit(f *testing.F) {
	f.Add(`key="fengsui-connect" pid=1 a0="x" a1[1]=41 saddr=0A000016`)
	f.Fuzz(func(t *testing.T, fields string) {
		pending := pendingCalls{}
		for _, kind := range []uint16{unix.AUDIT_SYSCALL, unix.AUDIT_EXECVE, unix.AUDIT_SOCKADDR, unix.AUDIT_EOE} {
			if a, _ := pending.add(kind, "audit(1:1): "+fields); len(a.Command) > maxCommandBytes {
				t.Error("the command has no bound")
			}
		}
	})
}

// The test starts itself in a namespace of processes, and the programs hear of that alone.
func TestTheKernelTellsThroughEBPF(t *testing.T) {
	testenv.Root(t)
	if _, err := os.Stat("/sys/kernel/btf/vmlinux"); err != nil {
		t.Skip("needs a kernel with BTF")
	}
	if os.Getpid() != 1 {
		self := exec.CommandContext(t.Context(), os.Args[0], "-test.run", t.Name())
		self.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
		if out, err := self.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	source, err := Open(EBPF)
	if err != nil {
		t.Fatalf("%+v", err)
	}
	child := exec.CommandContext(t.Context(), "/bin/true", "two words", strings.Repeat("x", 5000))
	if err := child.Run(); err != nil {
		t.Fatal(err)
	}
	if conn, err := net.Dial("tcp", "127.0.0.9:9"); err == nil {
		_ = conn.Close()
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var got []Activity
	err = source.Run(ctx, func(a Activity) {
		if got = append(got, a); len(got) == 2 {
			cancel()
		}
	})
	want := []Activity{
		{
			PID:        uint32(child.Process.Pid),
			Name:       "true",
			Executable: "/bin/true",
			ParentName: "activity.test",
			Command:    strings.Join(child.Args, " ")[:argumentBytes],
			Args:       strings.Split(strings.Join(child.Args, "\x00")[:argumentBytes], "\x00"),
		},
		{PID: 1, Name: "activity.test", To: netip.MustParseAddrPort("127.0.0.9:9")},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v\nwant %+v", got, err, want)
	}

	// The programs of an agent that hears the whole machine are only shown to the verifier.
	ring, _ := ebpf.NewMap(&ebpf.MapSpec{Type: ebpf.RingBuf, MaxEntries: ringBytes})
	missed, _ := ebpf.NewMap(&ebpf.MapSpec{Type: ebpf.Array, KeySize: 4, ValueSize: 8, MaxEntries: 1})
	defer ring.Close()
	defer missed.Close()
	a, err := newAssembler(ring.FD(), missed.FD())
	if err != nil {
		t.Fatal(err)
	}
	a.pidNamespace.Ino = initPIDNamespace
	for _, code := range []asm.Instructions{a.exec(), a.connect()} {
		if _, err := newProgram(code); err != nil {
			t.Error(err)
		}
	}
}
