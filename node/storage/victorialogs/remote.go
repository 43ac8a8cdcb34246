package victorialogs

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
)

const (
	publicInsertPath = "/insert/multitenant/native"
	queryPath        = "/select/logsql/query"
	// visibilityDelay is how long a row may wait at a front end, and then at a storage node, before a search finds it.
	visibilityDelay = 3 * time.Second
	// noMessage is the message of a row that has none. A cluster's own default is a sentence, which searches would find.
	noMessage = "-"
)

// remote is what a client knows of a cluster at Config.URL. It uses only the cluster's public interface.
type remote struct {
	site   string
	tenant atomic.Pointer[tenant] // nil until the cluster has been asked

	// The times are in nanoseconds since 1970.
	lastInsert, lastFailure atomic.Int64
	losses                  atomic.Uint64 // how often accepted rows were missing
}

// tenant is the project that holds a site's rows of one class.
type tenant struct {
	project uint32
	// streamFilter is set if other sites may use the project too.
	streamFilter string
}

// findTenant returns the site's own project. A site that has rows in project 0, where all sites of releases up to 0.7.0
// write, stays there.
func (c *client) findTenant(ctx context.Context) (*tenant, error) {
	if known := c.remote.tenant.Load(); known != nil {
		return known, nil
	}
	found := &tenant{streamFilter: fmt.Sprintf("{%s=~%q}", event.Node, c.remote.site+"/.*")}
	body, err := c.send(ctx, queryPath, url.Values{"query": {found.streamFilter + " | fields _time | limit 1"}}, nil, 0 /* project */)
	if err != nil {
		return nil, describeAsDown(err)
	}
	defer body.Close()
	size, err := io.Copy(io.Discard, body)
	if err != nil {
		return nil, describeAsDown(err)
	}
	if code, err := strconv.ParseUint(c.remote.site, 10, 31); size == 0 && err == nil {
		found = &tenant{project: uint32(code)}
	} else if size == 0 { // the code is too long for a number
		digest := fnv.New32a()
		_, _ = io.WriteString(digest, c.remote.site) // a hash does not fail
		found.project = digest.Sum32() | 1<<31
	}
	c.remote.tenant.CompareAndSwap(nil, found)
	return c.remote.tenant.Load(), nil
}

// findProject returns the project into which rows are written.
func (c *client) findProject(ctx context.Context) (uint32, error) {
	if c.remote == nil {
		return 0, nil
	}
	found, err := c.findTenant(ctx)
	if err != nil {
		return 0, err
	}
	return found.project, nil
}

// describeAsDown turns a refusal into a failure that is tried again. A proxy or a wrong flag refuses every row, and that
// is no fault of the events.
func describeAsDown(err error) error {
	if refusal, ok := errors.AsType[*QueryError](err); ok {
		return fmt.Errorf("%w (%s)", ErrDown, refusal.Text)
	}
	return err
}

// callRemote is [client.call] for a cluster at a URL.
func (c *client) callRemote(ctx context.Context, path string, form url.Values, body []byte) (io.ReadCloser, error) {
	var project uint32
	if strings.HasPrefix(path, "/select/") {
		found, err := c.findTenant(ctx)
		if err != nil {
			return nil, err
		}
		project = found.project
		if found.streamFilter != "" {
			form.Add("extra_stream_filters", found.streamFilter)
		}
	}
	response, err := c.send(ctx, path, form, body, project)
	if path != publicInsertPath {
		return response, err
	}
	c.remote.lastInsert.Store(time.Now().UnixNano())
	if err != nil && !errors.Is(err, ErrFull) {
		c.remote.lastFailure.Store(time.Now().UnixNano())
	}
	return response, describeAsDown(err)
}

// awaitVisible waits until searches find the rows that the cluster has accepted.
func (r *remote) awaitVisible(ctx context.Context) error {
	task.Sleep(ctx, time.Until(time.Unix(0, r.lastInsert.Load()).Add(visibilityDelay)))
	return context.Cause(ctx)
}

// awaitRecovery waits until a front end has passed on the rows that it held during a failure. Until then they look lost,
// and would be sent twice.
func (r *remote) awaitRecovery(ctx context.Context) error {
	task.Sleep(ctx, time.Until(time.Unix(0, r.lastFailure.Load()).Add(DurabilityDelay)))
	return context.Cause(ctx)
}

// noteOutcome records the outcome of a search for the node's own rows, and returns err.
func (r *remote) noteOutcome(err error) error {
	if err != nil && r != nil {
		r.lastFailure.Store(time.Now().UnixNano())
	}
	return err
}

// CountFound returns how many of this node's events from first to last a search of a cluster at Config.URL finds. None is
// older than since. If they are fewer than want, the class's [Store.Generation] changes.
func (s *Store) CountFound(ctx context.Context, class event.Class, first, last, want uint64, since time.Time) (uint64, error) {
	c := s.clients[class]
	if err := c.remote.awaitRecovery(ctx); err != nil {
		return 0, err
	}
	query := fmt.Sprintf("{%s=%q} %s:range[%d,%d]", event.Node, c.node, columnSequence, first, last)
	found, err := s.Count(ctx, class, Query{Query: query, Start: since})
	if err == nil && found < want {
		c.remote.losses.Add(1)
	}
	return found, c.remote.noteOutcome(err)
}
