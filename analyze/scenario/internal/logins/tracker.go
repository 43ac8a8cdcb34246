// Package logins turns the events that report failures into failed logins, and tells an old password from guessing.
//
// Several lines may report one login, and a failed step may be followed by a success. A failure whose meaning is not yet
// clear is kept back, and is returned with a later failure of the same client.
package logins

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/capture/event"
)

// Repetition says in which way a failure repeats earlier ones. Scenarios find it as a tag, which is not stored.
type Repetition string

// Kinds of repetition.
const (
	Guess       Repetition = ""
	Duplicate   Repetition = "login-duplicate"    // a further line, which adds the account's name
	Retry       Repetition = "login-retry"        // may be a stored password; it is returned again if it proves to be a guess
	OldPassword Repetition = "login-old-password" // a program retries a stored password
)

const (
	maxClients       = 1 << 14
	maxLogins        = 64 // for each client
	maxKnownAccounts = 8  // for each client
	maxNameBytes     = 128

	// loginTTL is how long a failed login is remembered.
	loginTTL = 48 * time.Hour
	// maxLoginTime is the longest time between the lines of one login. Dovecot writes its last on disconnection.
	maxLoginTime = 3 * time.Minute
	// maxStepTime is how long a failed step waits for the success of its login.
	maxStepTime = 15 * time.Second
)

// Context holds what the caller knows about an event.
type Context struct {
	Host      string // where the login is tried
	Address   string // the client's; may be empty
	IsOutside bool   // the client is outside the site
	At        time.Time
	Repeats   int // the number of equal lines that the event stands for
}

// Failure is a failed login of the client whose event was just added. It may be an earlier one.
type Failure struct {
	Repetition Repetition
	User       string
	At         time.Time
	Sequence   uint64
	Count      int
	// Server is the address that only some of Dovecot's lines have. It is not valid for other programs.
	Server netip.Addr
}

// state is how far a login has been judged.
type state uint8

const (
	open    state = iota // only steps have failed so far
	failed               // it has failed, and is about to be classified
	held                 // it was returned as a Retry
	settled              // it will not be returned again
)

type login struct {
	state         state
	user, process string
	at            time.Time
	sequence      uint64
	wordings      uint64 // a bit for each wording that has reported it
}

// client holds the recent logins of one client on one host.
type client struct {
	logins        []login  // oldest first
	knownAccounts []string // with which it has logged in
	server        netip.Addr
	workstation   string // the name that Windows has logged last
	// hasOnlySteps is set when a step has had neither a verdict nor a success, as in a log with only PAM's lines.
	// Further steps then count at once, until a login succeeds.
	hasOnlySteps bool
}

// clientKey identifies a client by its address. Failures without one are kept by account, because a client can change
// its workstation's name. A key with a program leads to the client whose step that program has reported last, because PAM
// reports some successes without an address.
type clientKey struct{ host, address, account, program string }

// Tracker remembers the recent logins of clients. The zero value is ready to use, and is safe for concurrent use.
type Tracker struct {
	mu sync.Mutex
	// When recent is full, it replaces older. That drops the clients that have been idle longest.
	recent, older map[clientKey]*client
}

func (t *Tracker) find(key clientKey) *client {
	if c := t.recent[key]; c != nil {
		return c
	}
	c := t.older[key]
	if c != nil {
		t.store(key, c)
	}
	return c
}

func (t *Tracker) store(key clientKey, c *client) {
	if t.recent == nil || len(t.recent) >= maxClients/2 {
		t.older, t.recent = t.recent, map[clientKey]*client{}
	}
	t.recent[key] = c
}

func (t *Tracker) findOrCreate(ctx *Context, user string) *client {
	key := clientKey{host: clip(ctx.Host), address: clip(ctx.Address)}
	if ctx.Address == "" {
		key.account = strings.ToLower(trimDomain(user))
	}
	c := t.find(key)
	if c == nil {
		c = &client{}
		t.store(key, c)
	}
	return c
}

func programKey(e *event.Event, ctx *Context) clientKey {
	return clientKey{host: clip(ctx.Host), program: clip(e.Text(event.ProcessName)) + ":"}
}

// AddSuccess takes an event for which [IsSuccess] holds, and forgets the failed steps of its login.
func (t *Tracker) AddSuccess(e *event.Event, ctx *Context) {
	user := accountOf(e)
	t.mu.Lock()
	defer t.mu.Unlock()
	if ctx.Address == "" {
		if c := t.find(programKey(e, ctx)); c != nil {
			c.cancelSteps(user, ctx.At.Add(-maxStepTime))
		}
		return
	}
	c := t.findOrCreate(ctx, user)
	c.cancelSteps(user, ctx.At.Add(-maxLoginTime)) // a second factor takes its time
	c.hasOnlySteps = false
	if user != "" && !containsAccount(c.knownAccounts, user) {
		c.knownAccounts = append(keepLast(c.knownAccounts, maxKnownAccounts-1), user)
	}
}

// cancelSteps drops the newest open login of an account, and those that were opened along with it.
func (c *client) cancelSteps(user string, since time.Time) {
	isCandidate := func(l login) bool { return l.state == open && mayBeSameAccount(l.user, user) && !l.at.Before(since) }
	for _, newest := range slices.Backward(c.logins) {
		if isCandidate(newest) {
			since = newest.at.Add(-time.Second)
			c.logins = slices.DeleteFunc(c.logins, isCandidate)
			return
		}
	}
}

// AddFailure takes an event that reports a failure, and appends to failures the logins that are now known to have failed.
func (t *Tracker) AddFailure(failures []Failure, e *event.Event, ctx *Context) []Failure {
	l := readLine(e, ctx)
	if l.role == aside {
		return failures
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.findOrCreate(ctx, l.user)
	if l.role == step {
		t.store(programKey(e, ctx), c)
	}
	// A login that lies far ahead shows that a clock was set back, or that an older file is being read.
	c.logins = slices.DeleteFunc(c.logins, func(old login) bool {
		return ctx.At.Sub(old.at) > loginTTL || old.at.Sub(ctx.At) > time.Hour
	})
	first := len(failures)
	addsName := false
	for range min(l.count, maxLogins) {
		addsName = c.addLine(&l, ctx.At, e.Sequence) || addsName
	}
	c.failOverdueSteps(ctx)
	failures = c.classifyFailed(failures, e, ctx)
	c.logins = keepLast(c.logins, maxLogins)
	c.workstation = workstationOf(e)
	if addsName {
		failures = append(failures, Failure{Repetition: Duplicate, User: l.user, At: ctx.At, Sequence: e.Sequence, Count: 1})
	}
	if l.count > maxLogins {
		failures = append(failures, Failure{User: l.user, At: ctx.At, Sequence: e.Sequence, Count: l.count - maxLogins})
	}
	if e.Kind == "dovecot" {
		c.setServer(failures[first:], e)
	}
	return failures
}

// addLine adds a line to the newest login that its wording has not yet reported, or else to a new one. The number of
// logins is thus that of the lines in the commonest wording. addsName is set if a login was returned without its name.
func (c *client) addLine(l *line, at time.Time, sequence uint64) (addsName bool) {
	var target *login
	for i := len(c.logins) - 1; i >= 0 && target == nil; i-- {
		old := &c.logins[i]
		age := at.Sub(old.at).Abs()
		isSameProcess := l.process != "" && l.process == old.process && age <= time.Second
		if age <= maxLoginTime && mayBeSameAccount(old.user, l.user) && (old.wordings&l.wording == 0 || isSameProcess) {
			target = old
		}
	}
	if target == nil {
		c.logins = append(c.logins, login{at: at, sequence: sequence})
		target = &c.logins[len(c.logins)-1]
	}
	target.wordings |= l.wording
	if l.process != "" {
		target.process = l.process
	}
	if target.user == "" && l.user != "" {
		target.user = l.user
		addsName = target.state >= held
	}
	if target.state == open && (l.role != step || c.hasOnlySteps) {
		target.state = failed
	}
	return addsName
}

// failOverdueSteps takes the open logins as failed if one has waited too long, or if more are open than a client has at
// once.
func (c *client) failOverdueSteps(ctx *Context) {
	maxOpen := 10
	switch {
	case len(c.knownAccounts) > 0:
		maxOpen = maxLogins / 2
	case ctx.IsOutside:
		maxOpen = 4
	}
	count, isOverdue := 0, false
	for _, l := range c.logins {
		if l.state == open {
			count++
			isOverdue = isOverdue || ctx.At.Sub(l.at) > maxStepTime
		}
	}
	if !isOverdue && count <= maxOpen {
		return
	}
	c.hasOnlySteps = true
	for i := range c.logins {
		if c.logins[i].state == open {
			c.logins[i].state = failed
		}
	}
}

// classifyFailed appends the logins that have just failed. A guess brings with it all logins that were held back, so
// that guesses are returned in the order of their times.
func (c *client) classifyFailed(failures []Failure, e *event.Event, ctx *Context) []Failure {
	for i := range c.logins {
		l := &c.logins[i]
		if l.state != failed {
			continue
		}
		repetition := c.classify(i, e, ctx)
		for j := range c.logins[:i] {
			switch earlier := &c.logins[j]; {
			case earlier.state != held:
			case repetition == Guess:
				earlier.state = settled
				failures = append(failures, earlier.asFailure(Guess))
			case repetition == OldPassword && isSameAccount(earlier.user, l.user):
				earlier.state = settled
			}
		}
		l.state = settled
		if repetition == Retry {
			l.state = held
		}
		failures = append(failures, l.asFailure(repetition))
	}
	return failures
}

// classify judges login i by the client's failures up to it.
func (c *client) classify(i int, e *event.Event, ctx *Context) Repetition {
	current := &c.logins[i]
	allowed := allowanceFor(e, ctx, current.user, containsAccount(c.knownAccounts, current.user))
	hasChangedName := ctx.Address == "" && c.workstation != "" && !strings.EqualFold(c.workstation, workstationOf(e))
	if allowed.maxRoundSize == 0 || hasChangedName {
		return Guess
	}
	var times []time.Time
	var accounts []string
	for _, l := range c.logins[:i+1] {
		if l.state == open {
			continue
		}
		if isSameAccount(l.user, current.user) {
			times = append(times, l.at)
		}
		if l.user != "" && current.at.Sub(l.at) <= time.Hour && !containsAccount(accounts, l.user) {
			accounts = append(accounts, l.user)
		}
		if len(accounts) > maxFailingAccounts {
			return Guess
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	return allowed.classify(times)
}

func (l *login) asFailure(repetition Repetition) Failure {
	return Failure{Repetition: repetition, User: l.user, At: l.at, Sequence: l.sequence, Count: 1}
}

func (c *client) setServer(failures []Failure, e *event.Event) {
	if f := e.Find(event.DestinationIP); f != nil {
		c.server = e.Address(f)
	}
	for i := range failures {
		failures[i].Server = c.server
	}
}

// keepLast returns the last n elements of list, which it modifies.
func keepLast[T any](list []T, n int) []T { return slices.Delete(list, 0, max(0, len(list)-n)) }
