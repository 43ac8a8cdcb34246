package plan

import (
	"bytes"
	"embed"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed plans/*.yaml plans/*.yml plans/*.csv
var files embed.FS

// Shipped lists the IDs of the emergency plans that come with the program.
func Shipped() []string {
	entries, _ := files.ReadDir("plans") // cannot fail: the directory is embedded
	var ids []string
	for _, e := range entries {
		if id, ok := strings.CutSuffix(e.Name(), ".yaml"); ok {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// Load returns a plan that comes with the program.
func Load(id string) (*Plan, error) {
	text, err := ShippedText(id)
	if err != nil {
		return nil, err
	}
	// A plan may extend a base plan. The last argument is the function that loads the base plan.
	return Read(id+".yaml", text, Load)
}

// ShippedText returns the source text of a plan that comes with the program.
func ShippedText(id string) ([]byte, error) {
	text, err := files.ReadFile(path.Join("plans", id+".yaml"))
	if err != nil {
		return nil, fmt.Errorf("there is no plan %q; the built-in plans are %s", id, strings.Join(Shipped(), ", "))
	}
	// The definitions of the registers (lists of records that a plan requires to be kept) may be in a separate file. It
	// is appended, so that users get a single text.
	if registers, err := files.ReadFile(path.Join("plans", id+".registers.yml")); err == nil {
		text = slices.Concat(text, []byte("\n"), registers)
	}
	return text, nil
}

// Holidays returns the built-in calendar, which holds the public holidays and adjusted working days that China's State
// Council has announced.
func Holidays() (*Calendar, error) {
	text, err := files.ReadFile("plans/workdays.csv")
	if err != nil {
		return nil, fmt.Errorf("read the calendar: %w", err)
	}
	return ReadCalendar("workdays.csv", bytes.NewReader(text))
}

// Open reads a plan from a file. A name without a dot or a slash is the ID of a built-in plan instead. If the file
// extends a base plan, Open looks for that plan in the same directory first, and then among the built-in plans.
func Open(name string) (*Plan, error) {
	if !strings.ContainsAny(name, "./") {
		return Load(name)
	}
	return open(name, 0)
}

// maxBaseDepth limits the length of a chain of base plans.
const maxBaseDepth = 4

func open(file string, depth int) (*Plan, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the plan: %w", err)
	}
	return Read(file, text, func(id string) (*Plan, error) {
		sibling := filepath.Join(filepath.Dir(file), filepath.Base(id)+".yaml")
		if _, err := os.Stat(sibling); err != nil || sibling == filepath.Clean(file) {
			return Load(id)
		}
		if depth == maxBaseDepth {
			return nil, fmt.Errorf("%s is based on more than %d plans, or on itself", file, maxBaseDepth)
		}
		return open(sibling, depth+1)
	})
}
