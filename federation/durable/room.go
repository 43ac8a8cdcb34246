package durable

import "fmt"

// CheckFreeSpace is nil when so many bytes are free on the volume of path, and else says how much is missing.
func CheckFreeSpace(path string, bytes uint64) error {
	free, err := FreeSpace(path)
	if err != nil || free >= bytes {
		return err
	}
	return fmt.Errorf("%d MiB are free on the disk of %s, %d MiB more are needed", free>>20, path, (bytes-free-1)>>20+1)
}
