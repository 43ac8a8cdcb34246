//go:build !linux

package api

import (
	"errors"
	"net"
)

// peerUID always fails outside Linux, so no caller is admitted.
func peerUID(net.Conn) (int, error) {
	return -1, errors.New("the caller's uid is not known on this system: the local API works on Linux only")
}
