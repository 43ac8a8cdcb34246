//go:build unix

package testenv

import (
	"io"
	"os"
	"os/exec"
	"testing"
)

func TestKillEndsTheChildrenToo(t *testing.T) {
	// The child copies its input to its output for as long as it lives.
	for name, script := range map[string]string{
		"the program runs":       "cat <&3 & wait",
		"the program has exited": "cat <&3 &",
	} {
		t.Run(name, func(t *testing.T) {
			childInput, input := openPipe(t)
			output, childOutput := openPipe(t)
			cmd := exec.Command("sh", "-c", script)
			cmd.ExtraFiles = []*os.File{childInput}
			cmd.Stdout = childOutput
			kill := StartKillable(t, cmd)
			childOutput.Close()
			if _, err := input.WriteString("before"); err != nil {
				t.Fatal(err)
			}
			if _, err := io.ReadFull(output, make([]byte, len("before"))); err != nil {
				t.Fatal(err)
			}

			kill()

			if _, err := input.WriteString("after"); err != nil {
				t.Fatal(err)
			}
			input.Close()
			if copied, err := io.ReadAll(output); len(copied) > 0 || err != nil {
				t.Errorf("after the kill the child copies %q (error %v), want nothing", copied, err)
			}
		})
	}
}

func openPipe(t *testing.T) (reader, writer *os.File) {
	t.Helper()
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		reader.Close()
		writer.Close()
	})
	return reader, writer
}
