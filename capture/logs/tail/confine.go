package tail

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Scope limits which files an input reads, wherever its patterns and symbolic links lead.
type Scope struct {
	Within []string // directories; a file must be below one of them
	Except []string // files and directories that are never read
}

// Confine restricts the input to the files that s allows.
func (c *Config) Confine(s Scope) { c.scope = &s }

// locate resolves the symbolic links in an existing path, and returns the allowed directory that contains the target
// and the target's relative name.
func (s *Scope) locate(path string) (dir, name string, err error) {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return "", "", err
	}
	// containsTarget reports whether target is d or lies below it. As a side effect it sets the results dir and name.
	// Within is searched last, so on success they describe the entry of Within that matched.
	containsTarget := func(d string) bool {
		dir, err = filepath.EvalSymlinks(d)
		if err != nil {
			return false
		}
		name, err = filepath.Rel(dir, target)
		return err == nil && filepath.IsLocal(name)
	}
	if slices.ContainsFunc(s.Except, containsTarget) || !slices.ContainsFunc(s.Within, containsTarget) {
		return "", "", fmt.Errorf("%s is outside the directories that this input may read: %w", path, fs.ErrPermission)
	}
	return dir, name, nil
}

// Allows reports whether path exists and is within the scope.
func (s *Scope) Allows(path string) bool {
	_, _, err := s.locate(path)
	return err == nil
}

// confinedFiles lists and opens only the local files that a scope allows. It implements Place.
type confinedFiles struct {
	localFiles
	scope *Scope
}

// List implements Place.
func (c confinedFiles) List() ([]Entry, error) {
	list, err := c.localFiles.List()
	return slices.DeleteFunc(list, func(e Entry) bool { return !c.scope.Allows(e.Path) }), err
}

// Open implements Place. A symbolic link that replaces the file after the check cannot lead out of the directory.
func (c confinedFiles) Open(path string) (File, error) {
	dir, name, err := c.scope.locate(path)
	if err != nil {
		return nil, err
	}
	return os.OpenInRoot(dir, name)
}
