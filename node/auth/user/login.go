package user

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/auth/user/assertion"
)

// Denied is why somebody was not let in. It never tells whether there is such an account.
type Denied struct {
	Left  int       // tries left before the account is locked
	Until time.Time // locked until then
	What  string    // which step: picture, password, code
	Why   string    // for whom others have vouched for: there is nothing left to guess
}

// Error says it.
func (d *Denied) Error() string {
	switch {
	case !d.Until.IsZero():
		return "locked until " + d.Until.Format(time.RFC3339) + " after too many failures"
	case d.Why != "":
		return d.Why
	case d.What == StepOthers:
		return "the pass was used before: fetch another"
	case d.What == StepPicture:
		return "the letters of the picture are others"
	case d.What == StepCode:
		return fmt.Sprintf("the code is not right; %d tries left", d.Left)
	}
	return fmt.Sprintf("name or password is not right; %d tries left", d.Left)
}

// Steps of a login.
const (
	StepPicture  = "picture"
	StepPassword = "password"
	StepCode     = "code"
	StepOthers   = "others" // the word of an identity provider, or of a site above
)

// failure is why a login has failed, as the audit says it; "" is none.
type failure string

const (
	failPassword  failure = "wrong name or password"
	failProof     failure = "wrong proof"
	failLocked    failure = "locked"
	failOver      failure = "the account is stopped or has ended"
	failUnused    failure = "the account was not used for too long"
	failLapsed    failure = "the first password has lapsed"
	failDirectory failure = "the directory does not answer"
	failProvider  failure = "the identity provider does not vouch for this login"
	failGroup     failure = "in no group that is let in here"
	failName      failure = "the name belongs to another account"
	failAccount   failure = "the account cannot be written now"
	failPass      failure = "the pass is not good"
	failAdmission failure = "no admission stands for this person"
)

// Welcome is what a step of a login leads to.
type Welcome struct {
	Token  string    // what the browser shows from now on; "" while a code is wanted
	Ticket string    // to go on with, when a code is wanted
	Kinds  []string  // of factors that may answer
	Full   string    // whose password it was
	Seen   time.Time // their last login
	From   string
}

// Login is the first step: the picture's letters, name and password. With a second factor bound, that is wanted next.
func (b *Service) Login(ctx context.Context, name, password, picture, letters string, from netip.Addr) (Welcome, error) {
	if w, ok := b.quiz.take(picture, time.Now(), false); !ok || w.purpose != forPicture || !strings.EqualFold(w.answer, strings.TrimSpace(letters)) {
		return Welcome{}, &Denied{What: StepPicture}
	}
	return b.LoginPerson(ctx, name, password, from)
}

// LoginPerson is Login for a caller that knows by other means that a person is asking.
func (b *Service) LoginPerson(ctx context.Context, name, password string, from netip.Addr) (Welcome, error) {
	a, err := b.called(name)
	nobody := &stored{Number: binary.BigEndian.Uint32(b.index(name)) | nobodyBit}                        // counted like somebody
	if errors.Is(err, ErrUnknown) || err == nil && (a.Source == SourceAbove || a.Source == SourceOIDC) { // no password opens these, so none locks them
		a = nobody
	} else if err != nil {
		return Welcome{}, err
	}
	leave, err := b.enter(ctx, a, from, StepPassword)
	if err != nil {
		return Welcome{}, err
	}
	defer leave()
	proven, why := b.checkPassword(ctx, a, name, password)
	if why == "" {
		why = b.barred(proven, time.Now())
	}
	switch why {
	case "":
		return b.proceed(ctx, proven, from, StepPassword)
	case failPassword:
		return Welcome{}, b.denied(ctx, a, from, StepPassword, why)
	case failDirectory: // reads like a wrong password, or it would tell whose accounts are the site's own; locks neither account nor place
		b.failed(ctx, a, from, why)
		left, until := b.gate.failed(b.Rules(), nobody.Number, netip.Addr{}, time.Now())
		return Welcome{}, &Denied{Left: left, Until: until, What: StepPassword}
	}
	return Welcome{}, b.turnAway(ctx, a, from, why) // the password was right
}

// nobodyBit marks the number that stands for a name which nobody has.
const nobodyBit = 1 << 31

func (a *stored) exists() bool { return a != nil && a.Number&nobodyBit == 0 }

// checkPassword returns the account that a password opens. The hash is computed whether or not there is one to compare it with.
func (b *Service) checkPassword(ctx context.Context, a *stored, name, password string) (*stored, failure) {
	verifier := a.Password
	if verifier == nil {
		verifier = b.nobody()
	}
	switch right := b.verify(password, verifier); {
	case !a.exists() || a.Source == SourceLDAP:
		return b.askLDAP(ctx, name, password)
	case right && a.Password != nil:
		return a, ""
	}
	return nil, failPassword
}

func (b *Service) byPassword(name, password string) prover {
	return func(ctx context.Context, a *stored, _ time.Time) (string, error) {
		switch _, why := b.checkPassword(ctx, a, name, password); {
		case why == "":
			return StepPassword, nil
		case why == failPassword || len(bare(password)) <= recoveryLetters: // as a code it was a guess, whatever the directory does
			return "", nil
		default:
			return "", &Denied{What: StepOthers, Why: string(why)}
		}
	}
}

// nobody is a verifier that no password fits: checking it takes as long as checking somebody's.
func (b *Service) nobody() []byte {
	v := binary.BigEndian.AppendUint32([]byte{verifierVersion, argonPasses}, b.cfg.KiB)
	return append(v, make([]byte, saltBytes+verifierBytes)...)
}

// barred says why somebody who has proven who they are stays out.
func (b *Service) barred(a *stored, now time.Time) failure {
	switch {
	case over(a, now) != nil:
		return failOver
	case a.Locked > now.UnixNano():
		return failLocked
	case unused(a, b.Rules(), now):
		return failUnused
	case a.Fresh && now.Sub(moment(a.Set)) > firstPasswordLife:
		return failLapsed
	}
	return ""
}

// unused tells that nobody has logged in for so long that an administrator has to open the account. That of a visitor is watched at home.
func unused(a *stored, r Rules, now time.Time) bool {
	return a.Source != SourceAbove && now.Sub(moment(max(a.Made, a.Seen, a.Set, a.Opened))) > time.Duration(r.Unused)*day
}

// proceed goes on after the first step: to the second factor, or into a session that can do nothing but bind one.
func (b *Service) proceed(ctx context.Context, a *stored, from netip.Addr, first string) (Welcome, error) {
	account, err := b.open(a)
	if err != nil {
		return Welcome{}, err
	}
	out := Welcome{Full: account.Full, Seen: account.Seen, From: account.From}
	if len(a.Factors) == 0 {
		b.gate.forgive(a.Number)
		out.Token, err = b.begin(ctx, a, from.String(), first, time.Now())
		return out, err
	}
	for _, f := range a.Factors {
		if !slices.Contains(out.Kinds, f.Kind) {
			out.Kinds = append(out.Kinds, f.Kind)
		}
	}
	out.Ticket, err = b.quiz.ask(waiting{purpose: forFactor, user: a.Number, epoch: a.Epoch, first: first}, time.Now())
	return out, err
}

// answer is the second step, whatever the factor.
func (b *Service) answer(ctx context.Context, ticket string, from netip.Addr, prove prover) (Welcome, error) {
	a, w, err := b.awaited(ticket, forFactor, true)
	if err != nil {
		return Welcome{}, err
	}
	kind, err := b.try(ctx, a, from, StepCode, prove)
	if err != nil {
		return Welcome{}, err
	}
	b.quiz.take(ticket, time.Now(), false)
	token, err := b.begin(ctx, a, from.String(), w.first+" and "+kind, time.Now())
	b.live.unseal(gmcrypto.SM3([]byte(token)), a, kind)
	return Welcome{Token: token}, err
}

// linkFactor is how a session was begun that came by a link.
const linkFactor = "link"

// Link returns what opens a new account once, at this node, instead of its first password: for the first administrator of a site.
func (b *Service) Link(number uint32) (string, error) {
	a, err := b.numbered(number)
	if err != nil {
		return "", err
	}
	if !a.Fresh || len(a.Factors) > 0 {
		return "", errors.New("the account has been used: reset it first")
	}
	return b.quiz.ask(waiting{purpose: forLink, user: a.Number, epoch: a.Epoch}, time.Now())
}

// Enter logs in by a link.
func (b *Service) Enter(ctx context.Context, link string, from netip.Addr) (Welcome, error) {
	a, _, err := b.awaited(link, forLink, false)
	if err != nil {
		return Welcome{}, err
	}
	if len(a.Factors) > 0 {
		return Welcome{}, ErrNoSession
	}
	token, err := b.begin(ctx, a, from.String(), linkFactor, time.Now())
	return Welcome{Token: token}, err
}

// Wake opens a session that waits, with the password, a code, or a visitor's new pass.
func (b *Service) Wake(ctx context.Context, token, proof string, from netip.Addr) error {
	return b.wake(ctx, token, from, func(ctx context.Context, a *stored, now time.Time) (string, error) {
		if a.Source == SourceAbove && strings.HasPrefix(proof, assertion.Prefix) {
			return b.byPass(proof)(ctx, a, now)
		}
		if kind, err := b.byCode(proof)(ctx, a, now); kind != "" || err != nil {
			return kind, err
		}
		account, err := b.open(a)
		if err != nil {
			return "", err
		}
		return b.byPassword(account.Name, proof)(ctx, a, now)
	})
}

func (b *Service) wake(ctx context.Context, token string, from netip.Addr, prove prover) error {
	s, err := b.Session(token, false)
	if err != nil {
		return err
	}
	a, err := b.numbered(s.Account.Number)
	if err != nil {
		return err
	}
	kind, err := b.try(ctx, a, from, StepPassword, prove)
	if err != nil {
		return err
	}
	b.cfg.Audit.Happened(ctx, object(a.Number), "session unlocked with "+kind)
	b.live.prove(s.digest, time.Now())
	b.live.unseal(s.digest, a, kind)
	return nil
}

// try gives somebody one try at a proof, and returns its kind.
func (b *Service) try(ctx context.Context, a *stored, from netip.Addr, step string, prove prover) (string, error) {
	leave, err := b.enter(ctx, a, from, step)
	if err != nil {
		return "", err
	}
	defer leave()
	kind, err := prove(b.acting(ctx, a, from.String()), a, time.Now())
	if err != nil {
		return "", err
	}
	if kind == "" {
		return "", b.denied(ctx, a, from, step, failProof)
	}
	b.gate.forgive(a.Number)
	return kind, nil
}

// enter waits for an account's turn at the gate, and refuses while it or the place is locked.
func (b *Service) enter(ctx context.Context, a *stored, from netip.Addr, step string) (leave func(), err error) {
	if leave, err = b.gate.turn(ctx, a.Number); err != nil {
		return nil, err
	}
	now := time.Now()
	until := b.gate.shut(a.Number, moment(a.Opened), from, now)
	if until.IsZero() && a.Locked > now.UnixNano() {
		until = time.Unix(0, a.Locked)
	}
	if until.IsZero() {
		return leave, nil
	}
	leave()
	b.failed(ctx, a, from, failLocked)
	return nil, &Denied{Until: until, What: step}
}

// denied counts a failure; the last of them locks the account at every node of the site.
func (b *Service) denied(ctx context.Context, a *stored, from netip.Addr, step string, why failure) error {
	rules := b.Rules()
	left, until := b.gate.failed(rules, a.Number, from, time.Now())
	b.failed(ctx, a, from, why)
	if !until.IsZero() && a.exists() {
		lock := lockCommand{Number: a.Number, Until: until.UnixNano(), Failures: uint32(rules.Failures)}
		if _, err := b.insist(b.cfg.Audit.WithAnonymousActor(ctx, from), debt{fmt.Sprint("lock ", lock), KindLock, lock}); err != nil {
			b.log.Warn("an account could not be locked at the site's other nodes", "account", a.Number, "error", err)
		}
	}
	return &Denied{Left: left, Until: until, What: step}
}

// turnAway refuses somebody who has guessed nothing, and tells them why.
func (b *Service) turnAway(ctx context.Context, a *stored, from netip.Addr, why failure) error {
	b.failed(ctx, a, from, why)
	return &Denied{What: StepOthers, Why: string(why)}
}

// failed tells the audit. A name that nobody has is not written down: it may be a password in the wrong field.
func (b *Service) failed(ctx context.Context, a *stored, from netip.Addr, why failure) {
	about := "unknown user"
	if a.exists() {
		about = object(a.Number)
	} else if why == failGroup {
		about = "user of the directory, named in the node's log"
	}
	b.cfg.Audit.Failed(ctx, from, about, string(why))
}

// acting names somebody who is just logging in as the actor of what follows.
func (b *Service) acting(ctx context.Context, a *stored, from string) context.Context {
	account, _ := b.open(a) // without a readable name the number stands for them
	return b.cfg.Audit.Person(ctx, &Session{Account: account, From: from})
}
