package shiftclock

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	if os.Getenv(clockFileEnv) == "" {
		m.Run()
		return
	}
	if err := Install(); err != nil {
		panic(err)
	}
	fmt.Println(time.Now().Unix())
}

func TestChildSeesTheShiftedClock(t *testing.T) {
	clock := New(t)
	for _, offset := range []time.Duration{0, 8760 * time.Hour, -8760 * time.Hour} {
		clock.Set(offset)
		child := exec.CommandContext(t.Context(), os.Args[0])
		child.Env = append(os.Environ(), clock.Env())
		out, err := child.Output()
		if err != nil {
			t.Fatal(err)
		}
		seconds, err := strconv.ParseInt(strings.TrimSpace(string(out)), 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		if got := time.Until(time.Unix(seconds, 0)); (got - offset).Abs() > time.Hour {
			t.Errorf("the child's clock is off by %s, want %s", got, offset)
		}
	}
}
