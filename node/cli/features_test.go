package cli

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"fengsui/node/module/command"
)

// TestFeatureCommands runs scripts in which "onterminal ANSWER DATA ARG…" types a command on a terminal and answers its
// question.
func TestFeatureCommands(t *testing.T) {
	onTerminal := func(ts *testscript.TestScript, neg bool, args []string) {
		e := command.Env{
			Stdin:    strings.NewReader(args[0] + "\n"),
			Stdout:   ts.Stdout(),
			Stderr:   ts.Stderr(),
			Terminal: true,
		}
		line := append([]string{"--data", ts.MkAbs(args[1])}, args[2:]...)
		if args[1] == "-" {
			line = args[2:]
		}
		if code := run(t.Context(), line, e); (code != command.ExitDone) != neg {
			ts.Fatalf("exit code %d", code)
		}
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata/features",
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"waitfor":    waitFor,
			"remember":   remember,
			"onterminal": onTerminal,
		},
		Setup: func(env *testscript.Env) error {
			c, err := net.ListenPacket("udp", "127.0.0.1:0")
			if err != nil {
				return fmt.Errorf("find a free port: %w", err)
			}
			env.Setenv("ADDR", c.LocalAddr().String())
			return c.Close()
		},
	})
}
