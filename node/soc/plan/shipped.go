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

//go:embed plans/*.yaml plans/*.yml plans/*.csv plans/earlier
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

// earlierVersions lists the versions of release 0.4, which are in plans/earlier. Later versions are kept there as
// ID@VERSION.yaml. These texts must never change, because sites' plans are based on them.
var earlierVersions = map[string]string{"default": "2", "j1": "2", "j2": "2", "l": "2", "cac": "1"}

// ListEarlierVersions returns the names of a built-in plan's superseded versions, the oldest first.
func ListEarlierVersions(id string) []string {
	names := []string{BaseName(id)}
	entries, _ := files.ReadDir("plans/earlier") // cannot fail: the directory is embedded
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), id+"@") {
			names = append(names, strings.TrimSuffix(e.Name(), ".yaml"))
		}
	}
	return names
}

// BaseName returns the built-in plan that based_on names. A name without a version means the version of release 0.4,
// so that an upgrade does not change a site's plan, and nodes of two releases read it alike.
func BaseName(name string) string {
	if version, ok := earlierVersions[name]; ok {
		return name + "@" + version
	}
	return name
}

// VersionedName returns the plan's ID with its version, such as default@3.
func (p *Plan) VersionedName() string { return fmt.Sprintf("%s@%d", p.ID, p.Version) }

func loadBase(name string) (*Plan, error) { return Load(BaseName(name)) }

// Load returns a plan that comes with the program. id may name a version, as in default@2.
func Load(id string) (*Plan, error) {
	text, err := ShippedText(id)
	if err != nil {
		return nil, err
	}
	// A plan may extend a base plan. The last argument is the function that loads the base plan.
	return Read(id+".yaml", text, loadBase)
}

// ShippedText returns the source text of a plan that comes with the program.
func ShippedText(name string) ([]byte, error) {
	id, version, hasVersion := strings.Cut(name, "@")
	dir := "plans"
	if hasVersion && version == earlierVersions[id] {
		dir = "plans/earlier"
	} else if hasVersion && slices.Contains(ListEarlierVersions(id), name) {
		return files.ReadFile("plans/earlier/" + name + ".yaml")
	}
	text, err := files.ReadFile(path.Join(dir, id+".yaml"))
	if err != nil || hasVersion && !bytes.Contains(text, []byte("\nversion: "+version+"\n")) {
		return nil, fmt.Errorf("there is no plan %q; the built-in plans are %s", name, strings.Join(Shipped(), ", "))
	}
	// The definitions of the registers (lists of records that a plan requires to be kept) may be in a separate file. It
	// is appended, so that users get a single text.
	if registers, err := files.ReadFile(path.Join(dir, id+".registers.yml")); err == nil {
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
			return loadBase(id)
		}
		if depth == maxBaseDepth {
			return nil, fmt.Errorf("%s is based on more than %d plans, or on itself", file, maxBaseDepth)
		}
		return open(sibling, depth+1)
	})
}
