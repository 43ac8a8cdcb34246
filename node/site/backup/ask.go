package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"fengsui/gmcrypto/identity"
)

// A child may begin a session with a request instead of an offer: it wants something back. The parent answers, and the rest of the stream belongs to
// the two ends of that request.
type request struct {
	Ask string `json:"ask"`
}

const requestStart = `{"ask":`

// ErrNotOffered says that the parent's release does not know a request.
var ErrNotOffered = errors.New("its release hands nothing back")

// Handler serves one kind of request of a child.
type Handler func(ctx context.Context, conn io.ReadWriter, child identity.Site) error

type stream struct {
	io.Reader
	io.Writer
}

// Ask makes a request of the parent, lets talk use the stream, and closes conn.
func Ask(ctx context.Context, conn net.Conn, kind string, exchange func(io.ReadWriter) error) error {
	s, end := newSession(ctx, conn)
	defer end()
	if err := s.writeMessage(request{kind}); err != nil {
		return err
	}
	var a answer
	switch err := s.readMessage(&a); {
	case err != nil:
		return err
	case strings.HasSuffix(a.Refusal, notInBackupText): // also what release e345e9c0 says
		return ErrNotOffered
	case a.Refusal != "":
		return errors.New(a.Refusal)
	}
	return exchange(stream{s.in, s.out})
}

const notInBackupText = "is no part of a backup"

func (st *Store) answerRequest(ctx context.Context, s session, child identity.Site) error {
	var r request
	if err := s.readMessage(&r); err != nil {
		return err
	}
	handler := st.Handlers[r.Ask]
	if handler == nil {
		return s.writeMessage(answer{Refusal: fmt.Sprintf("%.80q %s", r.Ask, notInBackupText)})
	}
	if _, busy := st.activeRequests.LoadOrStore(child, true); busy { // each reads through much of this site's data
		return s.writeMessage(answer{Refusal: "another request of this site is being answered"})
	}
	defer st.activeRequests.Delete(child)
	if err := s.writeMessage(answer{}); err != nil {
		return err
	}
	return handler(ctx, stream{s.in, s.out}, child)
}
