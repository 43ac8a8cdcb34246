package cli

import (
	"bufio"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/node/module/command"
)

func TestSetupAsksUntilItUnderstands(t *testing.T) {
	var out bytes.Buffer
	e := command.Env{Stdout: &out}
	s := &setup{e: e, f: command.NewFlags(e), data: t.TempDir(), values: map[string]string{}}
	s.answers = bufio.NewReader(strings.NewReader("/no/such/token\n\n4401\n４４０１０６\r\n天河区\n也许\n否\n"))
	if err := s.interview(t.Context()); err != nil || s.values["site"] != "440106" || s.values["name"] != "天河区" || !s.separate {
		t.Fatalf("%v: %v, %s", err, s.values, &out)
	}
	for _, want := range []string{"文件或目录不存在", "应为 6 位数字", "请输入 y 或 n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in %s", want, &out)
		}
	}
	s.values, s.answers = map[string]string{}, bufio.NewReader(strings.NewReader("\n"))
	if err := s.interview(t.Context()); err == nil {
		t.Error("the end of input was taken for an answer")
	}
}

func TestSetupUsesTheUnitOnlyWhereItRuns(t *testing.T) {
	root := t.TempDir()
	units := filepath.Join(root, "lib/systemd/system")
	if err := errors.Join(os.MkdirAll(units, 0o700), os.WriteFile(units+"/fengsui.service", nil, 0o600), os.WriteFile(units+"/fengsui@.service", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if unit := unitFor(root, command.DataDefault); unit != "" {
		t.Errorf("%s without systemd", unit)
	}
	if err := os.MkdirAll(filepath.Join(root, "run/systemd/system"), 0o700); err != nil {
		t.Fatal(err)
	}
	for data, want := range map[string]string{command.DataDefault: "fengsui", command.DataDefault + "-county": "fengsui@county", command.DataDefault + "-a/b": "", "/srv/fengsui": ""} {
		if unit := unitFor(root, data); unit != want {
			t.Errorf("%s: %q, want %q", data, unit, want)
		}
	}
}
