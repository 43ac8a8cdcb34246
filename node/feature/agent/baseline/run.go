package baseline

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"fengsui/node/feature/agent/inventory"
)

// These are the possible states of a Result.
const (
	Passed     = "passed"
	Failed     = "failed"
	Absent     = "absent" // the host has none of the files that the check examines
	Unreadable = "unreadable"
)

const (
	filesMax     = 256 // per check
	fileBytesMax = 1 << 20
)

// Result is the outcome of one check.
type Result struct {
	Check string `json:"check"`
	State string `json:"state" doc:"passed, failed, absent or unreadable"`
	Found string `json:"found,omitempty" doc:"where, and the value of a setting; never a whole line"`
}

// Run evaluates configuration checks against the file system under root. programs lists the host's running programs.
func Run(checks []Check, root string, programs []inventory.Program) []Result {
	results := make([]Result, len(checks))
	for i := range checks {
		run := checkRun{Check: &checks[i], root: strings.TrimSuffix(root, "/")}
		for _, pattern := range run.Files {
			matches, _ := filepath.Glob(run.root + pattern) // Compile has validated the pattern
			remaining := filesMax - len(run.paths)
			run.paths = append(run.paths, matches[:min(len(matches), remaining)]...)
		}
		switch passed, found, err := run.evaluate(programs); {
		case len(run.Files) > 0 && len(run.paths) == 0:
			results[i] = Result{Check: run.ID, State: Absent}
		case err != nil:
			results[i] = Result{Check: run.ID, State: Unreadable, Found: err.Error()}
		case passed:
			results[i] = Result{Check: run.ID, State: Passed, Found: found}
		default:
			results[i] = Result{Check: run.ID, State: Failed, Found: found}
		}
	}
	return results
}

// checkRun is the evaluation of one check on one system.
type checkRun struct {
	*Check
	root  string
	paths []string
}

// evaluate runs the check's test. A check has exactly one test: the value of a Setting, the Mode of files, programs of
// which one must be Running, ports that must be Closed, or a pattern that some line must match (Has) or no line may
// match (Lacks). found describes the evidence, such as a file and line.
func (c *checkRun) evaluate(programs []inventory.Program) (passed bool, found string, err error) {
	switch {
	case c.Setting != nil:
		return c.checkSetting()
	case c.Mode != "":
		// c.allowedPerm is the parsed form of c.Mode. No file may have a permission bit beyond it.
		for _, path := range c.paths {
			if info, err := os.Stat(path); err == nil && uint64(info.Mode().Perm())&^c.allowedPerm != 0 {
				return false, fmt.Sprintf("%s: %o", path[len(c.root):], info.Mode().Perm()), nil
			}
		}
		return true, "", nil
	case len(c.Running) > 0:
		for _, program := range programs {
			if slices.Contains(c.Running, filepath.Base(program.Path)) {
				return true, "", nil
			}
		}
		return false, fmt.Sprintf("none of these programs runs: %s", strings.Join(c.Running, ", ")), nil
	case len(c.Closed) > 0:
		for _, program := range programs {
			for _, port := range program.Ports {
				if slices.Contains(c.Closed, port.Number) {
					return false, fmt.Sprintf("%s: %d/%s", program.Path, port.Number, port.Transport), nil
				}
			}
		}
		return true, "", nil
	}
	// The remaining tests are Has and Lacks. c.pattern is the compiled form of the one that is set. Find the first
	// line that matches it.
	err = c.eachLine(func(where, line string) bool {
		if found == "" && c.pattern.MatchString(line) {
			found = where
		}
		return found == ""
	})
	if found == "" && c.Has != "" && len(c.paths) > 0 {
		return false, fmt.Sprintf("the required line is missing from %s", c.paths[0][len(c.root):]), err
	}
	// A Has check passes if a line matched, and a Lacks check passes if none did.
	matched := found != ""
	if c.Has != "" {
		return matched, found, err
	}
	return !matched, found, err
}

// allows reports whether a value is permitted. A number must lie in the inclusive range s.Between, if the setting has
// one. Any other value must be listed in s.Is.
func (s *Setting) allows(value string) bool {
	if n, err := strconv.ParseInt(value, 10, 64); err == nil && len(s.Between) == 2 {
		return s.Between[0] <= n && n <= s.Between[1]
	}
	return slices.ContainsFunc(s.Is, func(want string) bool { return strings.EqualFold(want, value) })
}

// assignment is a value, and the file and line that give it. where is empty if no line has set the value.
type assignment struct{ value, where string }

// block is a block of overrides in a file, such as a Match block in sshd_config. It runs from one line that begins with
// the keyword Setting.Blocks to the next. The lines outside all blocks are the general part.
type block struct {
	file string
	all  bool // "Match all": overrides the general part for all users
	assignment
}

// checkSetting finds the effective value of a setting and reports whether it is allowed. A value in a block of
// overrides, such as Match in sshd_config, must be allowed too. A "Match all" block replaces the general value.
func (c *checkRun) checkSetting() (passed bool, found string, err error) {
	s := c.Setting
	general := assignment{value: s.Default}
	var blocks []block
	err = c.eachLine(func(where, line string) bool {
		words := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(" \t=\"';", r) })
		file := where[:strings.LastIndexByte(where, ':')]
		// A setting without a key takes the line's first word as its value. Put an empty word in front, which the
		// search for the key below then finds.
		if s.Key == "" {
			words = slices.Insert(words, 0, "")
		}
		startsWith := func(key string) bool { return len(words) > 0 && key != "" && strings.EqualFold(words[0], key) }
		// A line that begins with the keyword in s.Until ends the examined part of a file. A line that begins with the
		// keyword in s.Blocks starts a block of overrides.
		if startsWith(s.Until) {
			return false
		}
		if startsWith(s.Blocks) {
			blocks = append(blocks, block{file: file, all: len(words) == 2 && strings.EqualFold(words[1], "all")})
			return true
		}
		// The line belongs to the latest block if that block began in this file, and otherwise to the general part.
		target := &general
		if n := len(blocks); n > 0 && blocks[n-1].file == file {
			target = &blocks[n-1].assignment
		}
		// The key may appear anywhere in the line, such as after "export" or among the arguments of a PAM module.
		i := slices.IndexFunc(words, func(w string) bool { return strings.EqualFold(w, s.Key) })
		hasValue := i >= 0 && i+1 < len(words)
		// If s.First is set, the first occurrence of the key applies. Otherwise the last does.
		earlierValueWins := s.First && target.where != ""
		if hasValue && !earlierValueWins {
			*target = assignment{value: words[i+1], where: where}
		}
		return true
	})
	for _, b := range blocks {
		if b.where != "" && b.all {
			general = b.assignment
			break
		}
		if b.where != "" && !s.allows(b.value) {
			return false, fmt.Sprintf("%s: %s %.40s (%s)", b.where, s.Key, b.value, s.Blocks), err
		}
	}
	name := cmp.Or(s.Key, c.Files[0])
	switch {
	case general.where != "":
		found = general.where + ": " + strings.TrimSpace(fmt.Sprintf("%s %.40s", s.Key, general.value))
	case s.Default == "":
		found = fmt.Sprintf("%s is set in none of the files", name)
	default:
		found = fmt.Sprintf("%s is not set, and its default is %.40s", name, s.Default)
	}
	return s.allows(general.value), found, err
}

// eachLine calls the function each for every line of the files, with comments removed. It skips the lines that match
// the check's Except pattern. where is the file name and line number. If each returns false, the rest of that file is
// skipped.
func (c *checkRun) eachLine(each func(where, line string) bool) error {
	for _, path := range c.paths {
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		// Own marks a check that the site has defined itself. Such a check may read only files that every user can
		// read.
		if c.Own && !c.isWorldReadable(path) {
			return fmt.Errorf("%s is not world-readable, so a site's custom check cannot read it", path[len(c.root):])
		}
		// O_NONBLOCK keeps the call from blocking if the file has been replaced by a named pipe since the Stat.
		f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
		if err != nil {
			return err
		}
		s := bufio.NewScanner(io.LimitReader(f, fileBytesMax))
		for n := 1; s.Scan(); n++ {
			line, _, _ := strings.Cut(strings.TrimSpace(s.Text()), " #")
			if line == "" || line[0] == '#' {
				continue
			}
			if c.except != nil && c.except.MatchString(line) {
				continue
			}
			if !each(fmt.Sprintf("%s:%d", path[len(c.root):], n), line) {
				break
			}
		}
		_ = f.Close() // the file was only read, so an error from Close does not matter
		if s.Err() != nil {
			return fmt.Errorf("read %s: %w", path[len(c.root):], s.Err())
		}
	}
	return nil
}

// isWorldReadable reports whether every user can read a file and traverse the directories above it.
func (c *checkRun) isWorldReadable(path string) bool {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return false
	}
	// The file needs the read bit for others, and each directory above it the execute bit.
	const othersRead, othersExecute = 0o004, 0o001
	need := os.FileMode(othersRead)
	for path != c.root && path != "/" {
		if info, err := os.Stat(path); err != nil || info.Mode()&need == 0 {
			return false
		}
		path = filepath.Dir(path)
		need = othersExecute
	}
	return true
}
