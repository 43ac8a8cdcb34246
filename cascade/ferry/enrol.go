package ferry

import (
	"bytes"
	"context"
	"errors"
	"net"
	"path/filepath"
	"time"

	"fengsui/cascade/ferry/memconn"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// answerPollInterval is how often an applicant looks for its answer.
const answerPollInterval = time.Second

var errUnknownInvitation = errors.New("it asks to enrol with an invitation that this site does not know")

// invitationKey derives the key of a request and its answer. An applicant knows no key of its parent yet, but both know
// the hash of the invitation's secret.
func invitationKey(verifier []byte) []byte {
	return gmcrypto.HKDFSM3(verifier, nil, "fengsui ferry enrolment v1", gmcrypto.DataKeySize)
}

// answerRequest passes a request to enrol to the register, and writes the answer into the applicant's outbox.
func (r *runner) answerRequest(ctx context.Context, request *envelope) error {
	verifier := r.Verifier(request.keyID)
	if verifier == nil {
		return errUnknownInvitation
	}
	key := invitationKey(verifier)
	content, err := request.open(key)
	if err != nil {
		return err
	}
	applicant, err := identity.NewTrust().WithEnrollingPeers().Verify(request.chain, time.Now())
	if err != nil {
		return err
	}
	reply, refusal := r.Enrol(ctx, applicant, content)
	if len(reply) == 0 {
		return refusal
	}
	now := time.Now()
	answer := &envelope{
		label: label{kind: kindAnswer, written: now.UnixNano(), from: r.Site, to: request.from},
		keyID: request.keyID,
	}
	// The applicant's key is named, so that it does not take the answer to another applicant with the same token.
	fingerprint := applicant.Key.Fingerprint()
	file, err := answer.seal(r.Signer(), key, append(fingerprint[:], reply...))
	if err != nil {
		return err
	}
	dir := filepath.Join(r.Settings.ToChildren, request.from.String())
	if err := ensureSubfolder(dir); err != nil {
		return err
	}
	if err := writeFile(dir, namePrefix(r.Site, request.from)+"answer"+Extension, file); err != nil {
		return err
	}
	return refusal
}

// Applicant enrols a site through folders. All fields are required.
type Applicant struct {
	Site, Parent  identity.Site
	Outbox, Inbox string
	Every         time.Duration // as in Settings
	Signer        Signer        // with an enrolment certificate
	Invitation    []byte        // its ID
	Verifier      []byte        // the hash of its secret
	// Verify checks the certificate chain of the parent's node.
	Verify func([]*identity.Certificate) (identity.Peer, error)
	// Written is called with the path of each request, and Refused with each file that is not accepted as the answer.
	Written func(path string)
	Refused func(path string, reason error)
}

// Open returns a stream for register.Enrol. Reading from it writes the request to a file, and blocks until the answer
// has come or ctx ends.
func (a *Applicant) Open(ctx context.Context) (net.Conn, error) {
	return memconn.NewCall(func(request []byte) ([]byte, error) {
		var writtenAt time.Time
		for {
			// The answer may have come while this program was not running.
			reply, err := a.findAnswer()
			if reply != nil {
				return reply, removeFile(filepath.Join(a.Outbox, a.requestName()))
			}
			if err == nil && time.Since(writtenAt) >= mediumWait*a.Every {
				writtenAt = time.Now()
				err = a.writeRequest(request)
			}
			if err != nil {
				return nil, err
			}
			if !task.Sleep(ctx, min(a.Every, answerPollInterval)) {
				return nil, ctx.Err()
			}
		}
	}), nil
}

func (a *Applicant) requestName() string { return namePrefix(a.Site, a.Parent) + "request" + Extension }

func (a *Applicant) writeRequest(request []byte) error {
	e := &envelope{
		label: label{kind: kindRequest, written: time.Now().UnixNano(), from: a.Site, to: a.Parent},
		keyID: a.Invitation,
	}
	file, err := e.seal(a.Signer, invitationKey(a.Verifier), request)
	if err != nil {
		return err
	}
	if err := writeFile(a.Outbox, a.requestName(), file); err != nil {
		return err
	}
	a.Written(filepath.Join(a.Outbox, a.requestName()))
	return nil
}

// findAnswer returns the parent's reply and removes its file. It returns nil if there is none yet.
func (a *Applicant) findAnswer() ([]byte, error) {
	found, err := scanInbox(a.Inbox, scanDepthMax)
	for _, f := range found {
		l, err := checkLabel(f)
		if errors.Is(err, errStray) || (err == nil && (l.kind != kindAnswer || l.to != a.Site)) {
			continue
		}
		var reply []byte
		if err == nil {
			reply, err = a.openAnswer(f, l)
		}
		if err != nil {
			a.Refused(f.path, err)
			continue
		}
		// An answer that stays on a read-only medium does no harm.
		_ = removeFile(f.path)
		return reply, nil
	}
	return nil, err
}

var errOtherRequest = errors.New("it answers another request")

func (a *Applicant) openAnswer(f foundFile, l label) ([]byte, error) {
	e, err := readEnvelope(f, l)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(e.keyID, a.Invitation) {
		return nil, errOtherRequest
	}
	if _, err := a.Verify(e.chain); err != nil {
		return nil, err
	}
	content, err := e.open(invitationKey(a.Verifier))
	if err != nil {
		return nil, err
	}
	fingerprint := a.Signer.Key.Public().Fingerprint()
	reply, isOurs := bytes.CutPrefix(content, fingerprint[:])
	if !isOurs {
		return nil, errOtherRequest
	}
	return reply, nil
}
