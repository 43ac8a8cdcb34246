package maintenance

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// lockEngine takes the lock that an engine holds on its storage. The engine of a killed node may still be writing.
func lockEngine(path string) (release func(), acquired bool) {
	f, err := os.Open(path)
	if err != nil {
		return func() {}, errors.Is(err, fs.ErrNotExist)
	}
	release = func() { // unlock explicitly: a child process that is starting briefly shares the open file
		_ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN)
		_ = f.Close()
	}
	if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		release()
		return nil, false
	}
	return release, true
}
