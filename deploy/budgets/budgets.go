// Package budgets holds counts, such as the bytes that are allocated for an alert, against the file budgets.txt.
// `make budgets` measures all of them. Counts do not depend on the speed of the machine, so they can fail a change.
package budgets

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// filePath is relative to the root of the checkout.
const filePath = "deploy/budgets/budgets.txt"

// `make budgets` sets these environment variables.
const (
	modeEnv   = "BUDGETS_MODE"
	reasonEnv = "BUDGETS_REASON"
)

// The values of modeEnv. Without one, only a count above its budget fails, because other flags of the compiler give
// other counts.
const (
	modeCheck = "check" // a count far below its budget fails too
	modeWrite = "write" // the budget follows the count
)

// budget is a line of the file.
type budget struct {
	name             string
	value            float64
	tolerancePercent float64
	reason           string // why the value is higher than the one before it
	line             int    // counted from 0
}

func (b budget) format() string {
	value := strconv.FormatFloat(b.value, 'f', -1, 64)
	return strings.TrimSpace(fmt.Sprintf("%-32s %10s %4g%%  %s", b.name, value, b.tolerancePercent, b.reason))
}

func parseBudgets(text string) (map[string]budget, error) {
	all := map[string]budget{}
	for i, line := range strings.Split(text, "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		b := budget{line: i}
		_, err := fmt.Sscanf(line, "%s %g %g%%", &b.name, &b.value, &b.tolerancePercent)
		if err != nil || b.value <= 0 || b.tolerancePercent <= 0 {
			return nil, fmt.Errorf("%s:%d: want a name, a positive number and a percentage", filePath, i+1)
		}
		if _, exists := all[b.name]; exists {
			return nil, fmt.Errorf("%s:%d: %s has a budget already", filePath, i+1, b.name)
		}
		b.reason = strings.Join(fields[3:], " ")
		all[b.name] = b
	}
	return all, nil
}

// Check returns an error if a count does not fit the budget with that name. It must run inside the checkout. Under
// `make budgets WRITE=1` it changes the file, so no two calls may run at once.
func Check(name string, count float64) error {
	root, err := findCheckout()
	if err != nil {
		return err
	}
	return checkFile(filepath.Join(root, filePath), name, count, os.Getenv(modeEnv), os.Getenv(reasonEnv))
}

func checkFile(path, name string, count float64, mode, reason string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	all, err := parseBudgets(string(text))
	if err != nil {
		return err
	}
	b, exists := all[name]
	if !exists {
		return fmt.Errorf("%s has no budget: add a line to %s", name, filePath)
	}
	if !(count > 0) { // this form also catches NaN
		return fmt.Errorf("%s is %g, so its measurement has failed", name, count)
	}
	if mode == modeWrite {
		b = b.adjustTo(count, reason)
		lines := strings.Split(string(text), "\n")
		lines = slices.Replace(lines, b.line, b.line+1, b.format())
		if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			return err
		}
	}
	excess := b.computeExcessPercent(count)
	switch {
	case excess > b.tolerancePercent:
		return fmt.Errorf("%s is %.0f %% above its budget: find the cause, or run make budgets WRITE=1 REASON='why'",
			name, excess)
	case excess < -b.tolerancePercent && mode == modeCheck:
		return fmt.Errorf("%s is %.0f %% below its budget: lower that with make budgets WRITE=1", name, -excess)
	}
	return nil
}

func (b budget) computeExcessPercent(count float64) float64 { return (count/b.value - 1) * 100 }

// adjustTo returns the budget that fits a count. It rises only with a reason. A small difference changes nothing, or
// repeated runs would lower the budget to the luckiest of them.
func (b budget) adjustTo(count float64, reason string) budget {
	excess := b.computeExcessPercent(count)
	reason = strings.Join(strings.Fields(reason), " ")
	if math.Abs(excess) <= b.tolerancePercent/2 || excess > 0 && reason == "" {
		return b
	}
	b.value, _ = strconv.ParseFloat(strconv.FormatFloat(count, 'g', 3, 64), 64) // rounds to three digits
	b.reason = ""
	if excess > 0 {
		b.reason = reason
	}
	return b
}

func findCheckout() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("find the budgets: the working directory is not in a checkout")
}
