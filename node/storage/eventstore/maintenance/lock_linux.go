package maintenance

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// lockEngine tries to take the lock that the storage engine holds on its files while it runs. The engine of a killed
// node may still be writing; acquired is then false. A missing lock file counts as acquired.
func lockEngine(path string) (release func(), acquired bool) {
	f, err := os.Open(path)
	if err != nil {
		return func() {}, errors.Is(err, fs.ErrNotExist)
	}
	// unlock before closing: a child process that is starting briefly shares the open file, and would keep the lock
	release = func() {
		_ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN)
		_ = f.Close()
	}
	if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		release()
		return nil, false
	}
	return release, true
}
