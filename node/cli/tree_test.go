package cli

import (
	"bytes"
	"context"
	"debug/elf"
	"encoding/binary"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"fengsui/node/infra/sampledata"
	"fengsui/node/module/command"
)

// TestATreeOfProcesses runs the scripts that need several nodes, some of them on machines whose clock is wrong.
func TestATreeOfProcesses(t *testing.T) {
	if testing.Short() || runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		t.Skip("starts processes, whose clocks it can set on linux/amd64 only")
	}
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir: "testdata/tree",
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"waitfor":  waitFor,
			"exitcode": exitCode,
			"prints":   printsInTheEnd,
			"clock":    withClock,
		},
		Setup: func(env *testscript.Env) error {
			c, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				return err
			}
			env.Defer(func() { _ = c.Close() }) // it keeps the port; the nodes take it on other loopback addresses
			env.Setenv("PORT", strconv.Itoa(c.LocalAddr().(*net.UDPAddr).Port))
			return os.WriteFile(filepath.Join(env.WorkDir, "sample.pcap.gz"), sampledata.Capture(), 0o600)
		},
	})
}

// prints REGEXP DATA COMMAND… asks the node on that data directory until the command prints a match.
func printsInTheEnd(ts *testscript.TestScript, _ bool, args []string) {
	want := regexp.MustCompile("(?m)" + args[0])
	var out bytes.Buffer
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); <-time.After(200 * time.Millisecond) {
		out.Reset()
		if run(context.Background(), append(args[2:], "--data", ts.MkAbs(args[1])),
			command.Env{Stdout: &out, Stderr: &out}); want.Match(out.Bytes()) {
			ts.Logf("%s", &out)
			return
		}
	}
	ts.Fatalf("no match in:\n%s", &out)
}

// clock OFFSET DIR writes DIR/fengsui, a copy of this program whose clock is wrong by that much. Linux has no namespace
// for the time of day, and Go reads it past every library; but time.Now adds a constant to what the kernel says, and
// the copy has another.
func withClock(ts *testscript.TestScript, _ bool, args []string) {
	const since1885 = 2682288000 // seconds, at the Unix epoch
	offset, err := time.ParseDuration(args[0])
	ts.Check(err)
	program, err := os.ReadFile("/proc/self/exe")
	ts.Check(err)
	file, err := elf.NewFile(bytes.NewReader(program))
	ts.Check(err)
	text := file.Section(".text")
	now := program[uint64(reflect.ValueOf(time.Now).Pointer())-text.Addr+text.Offset:][:512]
	at := bytes.Index(now, binary.LittleEndian.AppendUint32(nil, since1885))
	if at < 0 {
		ts.Fatalf("time.Now of %s counts in another way: find its constant with go tool objdump", runtime.Version())
	}
	binary.LittleEndian.PutUint32(now[at:], uint32(since1885+offset/time.Second))
	ts.Check(os.MkdirAll(ts.MkAbs(args[1]), 0o700))
	syscall.ForkLock.RLock() // a process forked meanwhile would keep the file open for writing, and it could not be run
	defer syscall.ForkLock.RUnlock()
	ts.Check(os.WriteFile(filepath.Join(ts.MkAbs(args[1]), "fengsui"), program, 0o700))
}
