package lifecycle

import (
	"context"
	"errors"
)

// Server can run only once, because it gives up its listener when it ends.
type Server interface {
	Run(context.Context) error
	Close() error
}

// Reopener makes a Server restartable, by creating a new one for each run. It is not safe for concurrent use.
type Reopener struct {
	New func() (Server, error)

	server Server // nil unless it is open
}

// Open creates the server of the next run, so that a node learns of a taken port before it starts.
func (r *Reopener) Open() error {
	if r.server != nil {
		return nil
	}
	server, err := r.New()
	if err == nil {
		r.server = server
	}
	return err
}

// Run opens a server if there is none, runs it and closes it.
func (r *Reopener) Run(ctx context.Context) (err error) {
	if err := r.Open(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	return r.server.Run(ctx)
}

// Close closes the server, if one is open.
func (r *Reopener) Close() error {
	server := r.server
	if server == nil {
		return nil
	}
	r.server = nil
	return server.Close()
}
