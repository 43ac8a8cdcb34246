package hosts

import (
	"context"
	"errors"
	"io"
	"math"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/storage/docstore"
)

const (
	// maxCheckIns limits concurrent check-ins, the periodic exchanges in which a host's agent reports to a node. The
	// link (the node's listener) limits the connections of peers that are not yet nodes. maxCheckIns is below that
	// limit, so that hosts cannot lock out a node that is enrolling.
	maxCheckIns    = 48
	downloadsMax   = 8
	checkInTimeout = time.Minute
	checkInBurst   = 60 // per host; after that, one check-in per second
)

// refusal is an error whose text is sent to the host.
type refusal string

func (r refusal) Error() string { return string(r) }

const errBusy = refusal("the node is busy")

// Client is the peer that opened a stream, as far as the link has verified it.
type Client struct {
	Key  gmcrypto.Fingerprint
	From netip.Addr
	// MarkAuthenticated informs the link that the client is authenticated. That extends the connection's time limit,
	// which is otherwise a few seconds.
	MarkAuthenticated func()
}

// hostLimiter limits the rate and concurrency of one host's check-ins.
type hostLimiter struct {
	checkInSlot   chan struct{}
	bucketEmptyAt time.Time // when the host's leaky bucket will be empty; each check-in adds one second

	// When all of the node's check-in slots are in use, a slow check-in may be aborted in favour of a waiting one.
	// slowUntil is set when that happens to this host. Until this time, in Unix nanoseconds, the host gets a slot only
	// if one is free.
	slowUntil atomic.Int64
}

// Serve handles one check-in of a host.
func (svc *Service) Serve(ctx context.Context, conn net.Conn, client Client) error {
	ctx, cancel := context.WithTimeout(ctx, checkInTimeout)
	defer cancel()
	// When ctx ends, a deadline in the past aborts any blocked read or write.
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	err := svc.serve(ctx, conn, client)
	if errors.Is(err, docstore.ErrFull) {
		err = refusal(err.Error())
	}
	reason, isRefusal := errors.AsType[refusal](err)
	if isRefusal || errors.Is(err, protocol.ErrMalformed) {
		svc.refused.Add(1)
	}
	if isRefusal {
		return errors.Join(err, protocol.Write(conn, protocol.Welcome{Refusal: string(reason)}))
	}
	return err
}

func (svc *Service) serve(ctx context.Context, conn net.Conn, client Client) error {
	var hello protocol.Hello
	if err := protocol.Read(conn, protocol.HelloMax, &hello); err != nil {
		return err
	}
	// A hello with an invitation is a request to enrol. A valid invitation authenticates the client to the link at
	// once. enrol is called in either case, and decides whether to refuse.
	if hello.Invitation != "" {
		if invitation, err := svc.invitations.Get(invitationID(hello.Invitation)); err == nil &&
			!invitation.isUsedUpOrExpired() {
			client.MarkAuthenticated()
		}
		if err := svc.enrol(ctx, hello, client.Key); err != nil {
			return err
		}
		return protocol.Write(conn, protocol.Welcome{})
	}
	member, err := svc.authenticate(ctx, hello.Host, client.Key)
	if err != nil {
		return err
	}
	limiter, ok := svc.admit(member.ID)
	if !ok {
		return refusal("this host comes too often")
	}
	// A check-in needs both the host's own single slot and one of the node's slots.
	return withSlot(limiter.checkInSlot, func() error {
		return svc.checkInSlots.run(conn, limiter, func(conn net.Conn) error {
			client.MarkAuthenticated()
			// An order is a signed instruction to the host, such as to install an update. Fetch is the ID of an order
			// whose file the host wants to download.
			if hello.Fetch != "" {
				return withSlot(svc.downloadSlots, func() error { return svc.sendFile(ctx, conn, member, hello) })
			}
			return svc.regularCheckIn(ctx, conn, member, client.From)
		})
	})
}

// withSlot calls do while holding a slot of the semaphore. It returns errBusy if none becomes free within a second.
func withSlot(semaphore chan struct{}, do func() error) error {
	select {
	case semaphore <- struct{}{}:
		defer func() { <-semaphore }()
		return do()
	case <-time.After(time.Second):
		return errBusy
	}
}

// admit returns a host's limiter, and reports whether its rate limit allows another check-in.
func (svc *Service) admit(host string) (limiter *hostLimiter, ok bool) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	limiter = svc.limiters[host]
	if limiter == nil {
		limiter = &hostLimiter{checkInSlot: make(chan struct{}, 1)}
		svc.limiters[host] = limiter
	}
	bucketLevel := max(time.Until(limiter.bucketEmptyAt), 0)
	ok = bucketLevel < checkInBurst*time.Second
	if ok {
		limiter.bucketEmptyAt = time.Now().Add(bucketLevel + time.Second)
	}
	return limiter, ok
}

// CheckInInterval returns the time between two check-ins of a host. It grows with the square root of the number of
// hosts: 2 s for 5 hosts, 8 s for 100, and a minute for 5000.
func CheckInInterval(hosts int) time.Duration {
	return max(2*time.Second, time.Duration(math.Sqrt(float64(hosts)/5000)*float64(time.Minute)))
}

// regularCheckIn runs a check-in that is neither an enrolment nor a download. It sends a welcome, reads the host's
// report, and answers with the next order. If there is no order, the host may then upload events.
func (svc *Service) regularCheckIn(ctx context.Context, conn net.Conn, member *Member, from netip.Addr) error {
	renewalDue := svc.cfg.Docs.Clock.Age(member.KeySince) > keyRenewalAge
	if err := protocol.Write(conn, protocol.Welcome{
		// This is the digest of the host's scan results, as the site has stored them.
		Findings: svc.statusOf(member).FindingsDigest,
		Renew:    renewalDue,
		Events:   svc.acceptsEvents(),
	}); err != nil {
		return err
	}
	var report protocol.Report
	if err := protocol.Read(conn, protocol.FrameMax, &report); err != nil {
		return err
	}
	report.Sanitize()
	sitePolicy, err := svc.currentPolicy()
	if err != nil {
		return err
	}
	// Look the host up again, because it may have been revoked while its report was being read.
	member = sitePolicy.members[member.ID]
	if member == nil || member.RevokeReason != "" {
		return errors.New("the host was revoked during its session")
	}
	answer := protocol.Answer{
		// The report is accepted only if the host's key has not expired.
		Accepted: svc.cfg.Docs.Clock.Age(member.KeySince) <= keyExpiryAge,
		Next:     CheckInInterval(len(sitePolicy.members)),
		Root:     svc.cfg.Authority.Root().Fingerprint(),
		Nodes:    svc.cfg.Nodes(),
	}
	if renewalDue && report.NextKey != (gmcrypto.Fingerprint{}) && report.NextKey != member.Key {
		answer.Renewed = svc.setNextKey(ctx, *member, report.NextKey)
	}
	if !answer.Accepted {
		return protocol.Write(conn, answer)
	}
	status, err := svc.processReport(ctx, sitePolicy, member, &report, from)
	if err != nil {
		return err
	}
	// Send the site's custom baseline checks if the host has a different version of them.
	if report.Baseline != protocol.Digest(sitePolicy.ownChecks.Text) {
		answer.Baseline = &sitePolicy.ownChecks.Text
	}
	if o := sitePolicy.orderFor(member, status); o != nil {
		o.Host = member.ID
		o.Nonce = report.Nonce // ties the order to this report, so that it cannot be replayed
		answer.Order, err = o.Sign(svc.cfg.Authority.SiteKey(), svc.cfg.Authority.SiteChain())
		if err != nil {
			return err
		}
	}
	svc.checkIns.Add(1)
	if err := protocol.Write(conn, answer); err != nil {
		return err
	}
	if !svc.acceptsEvents() || answer.Order != nil {
		return nil
	}
	return svc.receiveEvents(ctx, conn, member.ID)
}

// setNextKey stores a host's next key, and reports whether it is stored. A failure is retried at the next check-in. A
// pending key is replaced at most once an hour, so that a host cannot flood the site's replicated state.
func (svc *Service) setNextKey(ctx context.Context, member Member, next gmcrypto.Fingerprint) bool {
	if member.NextKey == next {
		return true
	}
	hasPendingKey := member.NextKey != (gmcrypto.Fingerprint{})
	if hasPendingKey && time.Since(member.Changed) < time.Hour {
		return false
	}
	member.NextKey = next
	return svc.cfg.Docs.Commit(ctx, "host "+member.ID, "name its next key", svc.members.Put(&member)) == nil
}

// receiveEvents reads frames of events until the host closes the stream, and acknowledges each with one byte.
func (svc *Service) receiveEvents(ctx context.Context, conn net.Conn, host string) error {
	for {
		batches, err := protocol.ReadFrame(conn, protocol.FrameMax)
		if errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err == nil {
			err = svc.cfg.Events(ctx, host, batches)
		}
		if err == nil {
			_, err = conn.Write([]byte{1})
		}
		if err != nil {
			return err
		}
	}
}

// sendFile sends a host the file of its current order. No other blob can be fetched.
func (svc *Service) sendFile(ctx context.Context, conn net.Conn, member *Member, hello protocol.Hello) error {
	sitePolicy, err := svc.currentPolicy()
	if err != nil {
		return err
	}
	o := sitePolicy.orderFor(member, svc.statusOf(member))
	if o == nil || o.ID != hello.Fetch || o.File.Size == 0 || hello.Offset < 0 {
		return refusal("this host has no such order")
	}
	if err := svc.cfg.Blobs.Fetch(ctx, o.File); err != nil {
		return errors.Join(refusal("no node of the site has the file now: if that lasts, announce the update again"),
			err)
	}
	file, err := svc.cfg.Blobs.Open(o.File)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := protocol.Write(conn, protocol.Welcome{}); err != nil {
		return err
	}
	_, err = io.Copy(conn, io.NewSectionReader(file, hello.Offset, max(0, o.File.Size-hello.Offset)))
	return err
}
