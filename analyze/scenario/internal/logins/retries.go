package logins

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
)

const (
	// minRetries is how many failures it takes to tell an old password from guessing.
	minRetries = 10
	// maxFailingAccounts allows for a mail client with a second mailbox.
	maxFailingAccounts = 2
	// minTimePerRetry limits the average pace of a client that retries in rounds.
	minTimePerRetry = 2 * time.Second
)

// roundGaps are the pauses that may end a round. Some clients try every few seconds, and others wait that long within a
// round, so the failures are divided in both ways.
var roundGaps = []time.Duration{2 * time.Second, 10 * time.Second}

// allowance limits the retries of a stored password. A program retries in rounds of one or more logins. The zero value
// allows none.
type allowance struct {
	maxRoundSize int
	// maxFirstRoundSize is a lower limit for a client that has not yet shown a timer, or 0.
	maxFirstRoundSize int
	minInterval       time.Duration // from the start of a round to that of the next
	// mayBeIrregular accepts any interval of a minute or more, as when a mapped drive connects whenever it is used.
	mayBeIrregular bool
}

var (
	defaultAllowance = allowance{maxRoundSize: 4, minInterval: 20 * time.Second}

	superusers = []string{"root", "admin", "administrator"}
	mailPacks  = []string{"dovecot", "postfix", "mail-login", "exim", "sendmail"}
)

// allowanceFor returns what a client may do with an account before it counts as guessing. isKnown means that it has
// logged in with that account before.
func allowanceFor(e *event.Event, c *Context, user string, isKnown bool) allowance {
	isSuperuser := slices.Contains(superusers, strings.ToLower(trimDomain(user)))
	logonType := e.TextOf("winlog.event_data.LogonType")
	isTaskOrService := logonType == "4" || logonType == "5"
	isSQLServer := e.Text(event.LogsourceProduct) == "mssql" || strings.HasPrefix(e.Text(event.WinlogProviderName), "MSSQL")
	isDatabaseLog := e.Text(event.LogsourceCategory) == "database"
	// A password that was changed leaves a client with neither an unknown account nor an empty password.
	isOtherFault := e.Text(event.EventReason) == "unknown account" ||
		bytes.Contains(e.FindRaw(event.EventOriginal), []byte("(using password: NO)"))
	switch {
	case c.IsOutside, c.Address == "" && workstationOf(e) == "" && !isTaskOrService:
		return allowance{}
	case isWindowsSSH(e) && (isKnown || !isSuperuser): // unlike Windows' own clients, ssh tries three times at most
		return allowance{maxRoundSize: 3, minInterval: defaultAllowance.minInterval}
	case isSQLServer && !isOtherFault && (!isKnown || isSuperuser):
		return allowance{maxRoundSize: 12, maxFirstRoundSize: 4, minInterval: 4 * time.Second}
	case isOtherFault && !isSuperuser:
		return defaultAllowance
	case (isDatabaseLog || isSQLServer) && !isOtherFault: // a pool opens all its connections at once, and often as the superuser
		return allowance{maxRoundSize: 12, minInterval: 4 * time.Second, mayBeIrregular: isKnown && !isSuperuser}
	case isKnown, isTaskOrService:
		return allowance{maxRoundSize: 12, minInterval: 8 * time.Second, mayBeIrregular: !isSuperuser}
	case isSuperuser:
		return allowance{}
	case e.Find(event.LoginAutoRetry) != nil:
		return allowance{maxRoundSize: 12, minInterval: 8 * time.Second}
	case e.Find(event.WinlogEventID) != nil, slices.Contains(mailPacks, e.Kind):
		return allowance{maxRoundSize: 6, minInterval: 8 * time.Second}
	}
	return defaultAllowance
}

// isWindowsSSH reports whether a Windows event is about a login to OpenSSH.
func isWindowsSSH(e *event.Event) bool {
	return e.Text(event.WinlogProviderName) == "OpenSSH" ||
		strings.Contains(strings.ToLower(e.TextOf("winlog.event_data.ProcessName")), `\sshd`)
}

// classify judges the last of an account's failures, which are given by their times in order.
func (a allowance) classify(times []time.Time) Repetition {
	result := Guess
	for _, gap := range roundGaps {
		switch a.classifyRounds(splitRounds(times, gap), len(times)) {
		case OldPassword:
			return OldPassword
		case Retry:
			result = Retry
		}
	}
	return result
}

// round is a run of failures without a pause.
type round struct {
	start time.Time
	size  int
}

func splitRounds(times []time.Time, gap time.Duration) (rounds []round) {
	for i, at := range times {
		if i == 0 || at.Sub(times[i-1]) > gap {
			rounds = append(rounds, round{start: at})
		}
		rounds[len(rounds)-1].size++
	}
	return rounds
}

func (a allowance) classifyRounds(rounds []round, failures int) Repetition {
	if rounds[len(rounds)-1].size > a.maxRoundSize {
		return Guess
	}
	if len(rounds) == 1 && a.maxFirstRoundSize > 0 && rounds[0].size > a.maxFirstRoundSize {
		return Guess
	}
	// intervals leaves out those after a round that was too large, or that was followed too soon.
	var intervals []time.Duration
	for i, r := range rounds[:len(rounds)-1] {
		interval := rounds[i+1].start.Sub(r.start)
		if r.size <= a.maxRoundSize && interval >= max(a.minInterval, time.Duration(r.size)*minTimePerRetry) {
			intervals = append(intervals, interval)
		}
	}
	all := len(rounds) - 1
	isTooEarly := failures < minRetries || all == 0
	switch {
	case isTooEarly && len(intervals) == all:
		return Retry
	// A third of the intervals may be exceptions: the computer sleeps, or its user tries by hand.
	case !isTooEarly && a.countRegular(intervals) >= all-all/3:
		return OldPassword
	}
	return Guess
}

// countRegular returns how many intervals a timer explains: those near the median, or all if they only ever grow.
func (a allowance) countRegular(intervals []time.Duration) (count int) {
	const minBackoffSteps = 4
	if len(intervals) == 0 {
		return 0
	}
	median := slices.Sorted(slices.Values(intervals))[len(intervals)/2]
	isBackoff := len(intervals) >= minBackoffSteps
	for i, interval := range intervals {
		if (interval-median).Abs() <= median/5+time.Second || a.mayBeIrregular && interval >= time.Minute {
			count++
		}
		if i > 0 && interval < intervals[i-1]-intervals[i-1]/10 {
			isBackoff = false
		}
	}
	if isBackoff {
		return len(intervals)
	}
	return count
}
