package query

import (
	"context"
	"errors"
	"log/slog"
	"net"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// ClientConfig configures a Client. All fields are required.
type ClientConfig struct {
	Site identity.Site
	Hub  *Hub // answers the parent's queries
	// Open returns a new stream to the parent site; it may block until there is a link.
	Open   func(ctx context.Context) (net.Conn, error)
	Logger *slog.Logger
}

// Client keeps a session to the parent open, over which the parent sends queries. It should run on the site's leader.
type Client struct{ cfg ClientConfig }

// NewClient returns a Client; nothing runs before Run.
func NewClient(cfg ClientConfig) (*Client, error) {
	if cfg.Site == "" || cfg.Hub == nil || cfg.Open == nil || cfg.Logger == nil {
		return nil, errors.New("query client: site, hub, open and logger are required")
	}
	return &Client{cfg: cfg}, nil
}

// Run answers the parent until ctx ends, and then returns nil.
func (c *Client) Run(ctx context.Context) error {
	// Keep runs one session after another, with backoff. The result false means that only a long-lasting session resets
	// the backoff.
	wire.Keep(ctx, func(ctx context.Context) (bool, error) { return false, c.runSession(ctx) }, func(err error) {
		if !wire.Ended(err) {
			c.cfg.Logger.Warn("query: session with the parent ended, will open another", "err", err)
		}
	})
	return nil
}

func (c *Client) runSession(ctx context.Context) error {
	conn, err := c.cfg.Open(ctx)
	if err != nil {
		return err
	}
	// Close conn when ctx ends or the session is over.
	defer wire.Bind(ctx, conn)()
	framed := wire.NewSmallConn(conn) // uses small buffers, because the session is mostly idle
	if err := framed.Write(&wire.QueryUp{
		Body: &wire.QueryUp_Hello{Hello: &wire.QueryHello{Version: wire.Version}},
	}); err != nil {
		return err
	}
	return serveQueries(ctx, framed, c.handleQuery)
}

// handleQuery answers q with the hub. If q cannot be answered at all, the result lists this site as having refused it.
// The result is partial in that it is only this subtree's contribution to the parent's answer.
func (c *Client) handleQuery(ctx context.Context, q *wire.Query) (*partialResult, error) {
	p := newPartialResult(q)
	a, err := c.askForParent(ctx, q)
	if err != nil {
		st := wire.StatusOf(err)
		refused := &wire.SiteAnswer{
			Site:         string(c.cfg.Site),
			Completeness: wire.Refused,
			Code:         st.GetCode(),
			Text:         st.GetText(),
		}
		p.addPage(&wire.AnswerPage{Last: true, Sites: []*wire.SiteAnswer{refused}})
		return p, nil
	}
	// Figures holds the results of the query's aggregations.
	p.addPage(&wire.AnswerPage{Rows: a.Rows, Last: true, Sites: a.Sites, Figures: a.Figures})
	return p, nil
}

// askForParent passes a query from the parent to the hub. It refuses a query that names this site, or a site below it,
// as its asker. A site does not mask personal data in answers to its own queries, so the parent could otherwise obtain
// unmasked data.
func (c *Client) askForParent(ctx context.Context, q *wire.Query) (*Answer, error) {
	if c.cfg.Site.Contains(identity.Site(q.GetAsker())) {
		return nil, wire.Refuse(wire.CodeForbidden, "a question from above comes in the name of %s", q.GetAsker())
	}
	return c.cfg.Hub.Ask(ctx, q)
}
