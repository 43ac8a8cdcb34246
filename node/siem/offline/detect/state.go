package detect

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// readState reads a data set (of the rule keyword dataset) that an earlier run saved. The name comes from a rule, so it
// must not escape dir. A set that was never saved is empty.
func readState(dir, name string) ([]byte, error) {
	root, err := os.OpenRoot(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("state: %w", err)
	}
	defer root.Close() //nolint:errcheck // opened for reading only
	f, err := root.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("state: %w", err)
	}
	defer f.Close() //nolint:errcheck // opened for reading only
	text, err := io.ReadAll(io.LimitReader(f, dataFileBytesMax))
	if err != nil {
		return nil, fmt.Errorf("state: %w", err)
	}
	return text, nil
}

// saveState saves the data sets whose rules request it. Each is written to a temporary file and then renamed.
func (j *job) saveState() error {
	// j.names holds the named objects that the rules define, including their data sets.
	if j.opts.stateDir == "" || j.names == nil {
		return nil
	}
	if err := os.MkdirAll(j.opts.stateDir, 0o750); err != nil {
		return fmt.Errorf("state: %w", err)
	}
	root, err := os.OpenRoot(j.opts.stateDir)
	if err != nil {
		return fmt.Errorf("state: %w", err)
	}
	defer root.Close() //nolint:errcheck // files in it are closed and checked one by one
	err = j.names.SaveDatasets(func(name string, text []byte) error {
		if dir := filepath.Dir(name); dir != "." {
			if err := root.MkdirAll(dir, 0o750); err != nil {
				return err
			}
		}
		if err := root.WriteFile(name+".new", text, 0o640); err != nil {
			return err
		}
		return root.Rename(name+".new", name)
	})
	if err != nil {
		return fmt.Errorf("state: %w", err)
	}
	return nil
}
