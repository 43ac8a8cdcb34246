package api

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"

	"fengsui/federation/task"
)

// Client calls a node over its local socket or over the network. An error is a *Problem if the node refused the call or
// could not be reached, and the context's error if the context ended the call. A Problem has a code, a hint for the
// user and a message, which Problemf takes in that order.
type Client struct {
	socket string // "" for a remote node
	base   string
	token  string
	http   *http.Client
}

// NewClient returns a client for the API socket with the given path (see SocketName). Nothing is dialled before the
// first call.
func NewClient(socket string) *Client {
	return NewClientWithDialer(socket, func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "unix", socket)
	})
}

// NewClientWithDialer is like NewClient, but gets its connections from dial. socket appears only in errors.
func NewClientWithDialer(socket string, dial func(ctx context.Context, network, address string) (net.Conn, error)) *Client {
	return &Client{
		socket: socket,
		base:   "http://node",
		http:   &http.Client{Transport: &http.Transport{DialContext: dial, DisableCompression: true}},
	}
}

// Close drops idle connections.
func (c *Client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}

// Status returns the node's status.
func (c *Client) Status(ctx context.Context) (Status, error) {
	return Get[Status](ctx, c, RouteStatus, nil)
}

// Health returns the results of the node's health checks.
func (c *Client) Health(ctx context.Context) (Health, error) {
	return Get[Health](ctx, c, RouteHealth, nil)
}

// Metrics returns the node's metrics in Prometheus text form.
func (c *Client) Metrics(ctx context.Context) ([]byte, error) {
	res, err := c.Send(ctx, http.MethodGet, RouteMetrics, nil, nil)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(io.LimitReader(res.Body, responseBytesMax))
	if err != nil {
		return nil, fmt.Errorf("read metrics: %w", err)
	}
	return b, nil
}

// Topology returns this site and all sites below it.
func (c *Client) Topology(ctx context.Context) (TopologySite, error) {
	return Get[TopologySite](ctx, c, RouteTopology, nil)
}

// Invite creates a one-time enrolment token.
func (c *Client) Invite(ctx context.Context, r InviteRequest) (Invite, error) {
	return Post[Invite](ctx, c, RouteInvites, r)
}

// Invites lists the stored invites, without their secrets.
func (c *Client) Invites(ctx context.Context) ([]Invite, error) {
	return Get[[]Invite](ctx, c, RouteInvites, nil)
}

// Sites lists the child sites in this site's membership table.
func (c *Client) Sites(ctx context.Context) ([]Site, error) {
	return Get[[]Site](ctx, c, RouteSites, nil)
}

// ApproveSite approves a child site's enrolment request.
func (c *Client) ApproveSite(ctx context.Context, site string) (Site, error) {
	return Post[Site](ctx, c, FillRoute(RouteSiteApprove, site), Decision{})
}

// RejectSite rejects a child site's enrolment request.
func (c *Client) RejectSite(ctx context.Context, site, reason string) (Site, error) {
	return Post[Site](ctx, c, FillRoute(RouteSiteReject, site), Decision{Reason: reason})
}

// RevokeSite ends the membership of an approved site: its sessions are closed and no new ones are accepted.
// A site further down is in the state [SiteRevoking] until its parent has confirmed that.
func (c *Client) RevokeSite(ctx context.Context, site, reason string) (Site, error) {
	return Post[Site](ctx, c, FillRoute(RouteSiteRevoke, site), Decision{Reason: reason})
}

// RemoveNode permanently removes a node from this site's cluster, for example one whose machine is lost.
func (c *Client) RemoveNode(ctx context.Context, node, reason string) (NodeRemoval, error) {
	return Call[NodeRemoval](ctx, c, http.MethodDelete, FillRoute(RouteNode, node), Values("reason", reason), nil)
}

// RenewRoot generates a new root of trust for the tree. Only the top site can do so.
func (c *Client) RenewRoot(ctx context.Context) ([]Root, error) {
	return Post[[]Root](ctx, c, RouteRoots, struct{}{})
}

// IssuePolicy signs and commits a policy, or a new version of one.
func (c *Client) IssuePolicy(ctx context.Context, r PolicyRequest) (Policy, error) {
	return Post[Policy](ctx, c, RoutePolicies, r)
}

// Policies lists the newest version of every policy at this site, whether issued here or received.
func (c *Client) Policies(ctx context.Context) ([]Policy, error) {
	return Get[[]Policy](ctx, c, RoutePolicies, nil)
}

// Policy returns one policy with its body. An empty issuer selects the only policy of that kind and name, and is an
// error if several issuers have one.
func (c *Client) Policy(ctx context.Context, issuer, kind, name string) (Policy, error) {
	return Get[Policy](ctx, c, FillRoute(RoutePolicy, kind, name), Values("issuer", issuer))
}

// PolicyStatus returns the state of a policy on every node of the subtree.
func (c *Client) PolicyStatus(ctx context.Context, issuer, kind, name string) (PolicyStatus, error) {
	return Get[PolicyStatus](ctx, c, FillRoute(RoutePolicyStatus, kind, name), Values("issuer", issuer))
}

// Alerts returns one page of alerts.
func (c *Client) Alerts(ctx context.Context, f AlertFilter) (AlertPage, error) {
	return Get[AlertPage](ctx, c, RouteAlerts, f.values())
}

// AlertIDs returns one page of alert ids.
func (c *Client) AlertIDs(ctx context.Context, f AlertFilter) (AlertIDPage, error) {
	return Get[AlertIDPage](ctx, c, RouteAlertIDs, f.values())
}

// AllAlertIDs returns the alert ids from all pages.
func (c *Client) AllAlertIDs(ctx context.Context, f AlertFilter) ([]AlertID, error) {
	var all []AlertID
	f.Limit = alertIDPageMax
	for {
		p, err := c.AlertIDs(ctx, f)
		if err != nil {
			return nil, err
		}
		all = append(all, p.IDs...)
		if p.Next == "" {
			return all, nil
		}
		f.After = p.Next
	}
}

// TailAlerts calls fn for every alert as it is committed. It returns nil when ctx ends, and fn's error if fn fails. If
// the stream breaks, it returns a Problem with CodeInterrupted; resume with After set to the last alert's Position.
// ready, if not nil, is called once the stream is established. Every alert committed after that is delivered.
func (c *Client) TailAlerts(ctx context.Context, r TailRequest, ready func(), fn func(Alert) error) error {
	v := Values("after", r.After, "origin", r.Origin, "q", r.Expr)
	res, err := c.Send(ctx, http.MethodGet, RouteAlertTail, v, nil)
	if err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	defer res.Body.Close()
	if ready != nil {
		ready()
	}
	lines := bufio.NewScanner(res.Body)
	lines.Buffer(make([]byte, 0, 64<<10), lineBytesMax)
	for lines.Scan() {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue // keep-alive
		}
		var a Alert
		if err := json.Unmarshal(lines.Bytes(), &a); err != nil {
			return Problemf(CodeUnreadable, "is the node of the same version?", "read alert from the tail: %v", err)
		}
		if err := fn(a); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	if err := lines.Err(); err != nil {
		return Problemf(CodeInterrupted, "tail again from the last position", "alert tail broke: %v", err)
	}
	// The node uses this HTTP trailer to say why it ended a stream early.
	if reason := res.Trailer.Get(trailerEnd); reason != "" {
		return Problemf(CodeInterrupted, "", "the node ended the alert tail: %v", reason)
	}
	return Problemf(CodeInterrupted, "tail again from the last position", "the node closed the alert tail")
}

// Query runs a query on this site and the sites below it.
func (c *Client) Query(ctx context.Context, r QueryRequest) (QueryResult, error) {
	return Post[QueryResult](ctx, c, RouteQuery, r)
}

// StartReplay runs a capture file through the node's detection.
func (c *Client) StartReplay(ctx context.Context, r ReplayRequest) (Replay, error) {
	return Post[Replay](ctx, c, RouteReplays, r)
}

// Replays lists the replay jobs since the node started, newest first.
func (c *Client) Replays(ctx context.Context) ([]Replay, error) {
	return Get[[]Replay](ctx, c, RouteReplays, nil)
}

// Replay returns one replay job. If wait is true, it returns only when the job has ended.
func (c *Client) Replay(ctx context.Context, id string, wait bool) (Replay, error) {
	v := url.Values{}
	if wait {
		v.Set("wait", "true")
	}
	return Get[Replay](ctx, c, FillRoute(RouteReplay, id), v)
}

// CancelReplay stops a replay job. The alerts that it has already raised are kept.
func (c *Client) CancelReplay(ctx context.Context, id string) (Replay, error) {
	return Call[Replay](ctx, c, http.MethodDelete, FillRoute(RouteReplay, id), nil, nil)
}

// Enforcement returns the state of block list enforcement on this node.
func (c *Client) Enforcement(ctx context.Context) (Enforcement, error) {
	return Get[Enforcement](ctx, c, RouteEnforcement, nil)
}

// Balance returns the record counts of each stream in the ledger (the site's replicated state): how many were produced,
// delivered and dropped under load.
func (c *Client) Balance(ctx context.Context) (Balances, error) {
	return Get[Balances](ctx, c, RouteBalance, nil)
}

// Backup copies the site to a directory on the node's machine. It returns when the copy is complete.
func (c *Client) Backup(ctx context.Context, r BackupRequest) (Backup, error) {
	return Post[Backup](ctx, c, RouteBackups, r)
}

// Receipts returns the signed statements in which the sites above confirm how much of each record stream they hold.
func (c *Client) Receipts(ctx context.Context) ([]Receipt, error) {
	return Get[[]Receipt](ctx, c, RouteReceipts, nil)
}

// Export writes records with their proofs to a file on the node's machine. It returns when the file is complete.
func (c *Client) Export(ctx context.Context, r ExportRequest) (Export, error) {
	return Post[Export](ctx, c, RouteExports, r)
}

// SetUpward sets the bandwidth limit for records sent to the parent.
func (c *Client) SetUpward(ctx context.Context, u UplinkLimit) (UplinkLimit, error) {
	return Call[UplinkLimit](ctx, c, http.MethodPut, RouteUplinkBandwidth, nil, u)
}

// Users lists the site's accounts.
func (c *Client) Users(ctx context.Context) ([]User, error) {
	return Get[[]User](ctx, c, RouteUsers, nil)
}

// AddUser creates an account.
func (c *Client) AddUser(ctx context.Context, u NewUser) (FirstPassword, error) {
	return Post[FirstPassword](ctx, c, RouteUsers, u)
}

// ChangeUser changes or disables an account.
func (c *Client) ChangeUser(ctx context.Context, number uint32, u UserChange) (User, error) {
	return Call[User](ctx, c, http.MethodPatch, FillRoute(RouteUser, strconv.Itoa(int(number))), nil, u)
}

// RemoveUser removes an account for good.
func (c *Client) RemoveUser(ctx context.Context, number uint32) error {
	_, err := Call[struct{}](ctx, c, http.MethodDelete, FillRoute(RouteUser, strconv.Itoa(int(number))), nil, nil)
	return err
}

// ResetUser gives an account a new initial password and removes its second factors.
func (c *Client) ResetUser(ctx context.Context, number uint32) (FirstPassword, error) {
	return Call[FirstPassword](ctx, c, http.MethodPost, FillRoute(RouteUserReset, strconv.Itoa(int(number))), nil, nil)
}

// UnlockUser unlocks an account that was locked after failed logins.
func (c *Client) UnlockUser(ctx context.Context, number uint32) error {
	_, err := Call[struct{}](ctx, c, http.MethodPost, FillRoute(RouteUserUnlock, strconv.Itoa(int(number))), nil, nil)
	return err
}

// LinkUser creates a one-time login link for a new account.
func (c *Client) LinkUser(ctx context.Context, number uint32) (LoginLink, error) {
	return Call[LoginLink](ctx, c, http.MethodPost, FillRoute(RouteUserLink, strconv.Itoa(int(number))), nil, nil)
}

// SiteRoot returns the root certificate, as PEM, that browsers need in order to trust this site's nodes.
func (c *Client) SiteRoot(ctx context.Context) (SiteRoot, error) {
	return Get[SiteRoot](ctx, c, RouteSiteRoot, nil)
}

func (f AlertFilter) values() url.Values {
	v := Values("origin", f.Origin, "q", f.Expr, "after", f.After)
	if !f.Since.IsZero() {
		v.Set("since", f.Since.Format(time.RFC3339Nano))
	}
	if !f.Until.IsZero() {
		v.Set("until", f.Until.Format(time.RFC3339Nano))
	}
	if f.Newest {
		v.Set("newest", "true")
	}
	if f.Limit != 0 {
		v.Set("limit", strconv.Itoa(f.Limit))
	}
	return v
}

// Values builds URL parameters from name and value pairs, omitting empty values.
func Values(pairs ...string) url.Values {
	v := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			v.Set(pairs[i], pairs[i+1])
		}
	}
	return v
}

// FillRoute substitutes vals for the {…} placeholders of a route.
func FillRoute(route string, vals ...string) string {
	for _, val := range vals {
		open := strings.IndexByte(route, '{')
		end := strings.IndexByte(route, '}')
		route = route[:open] + url.PathEscape(val) + route[end+1:]
	}
	return route
}

// Get reads one JSON value from a route.
func Get[T any](ctx context.Context, c *Client, path string, v url.Values) (T, error) {
	return Call[T](ctx, c, http.MethodGet, path, v, nil)
}

// Post sends a JSON value to a route and reads the answer.
func Post[T any](ctx context.Context, c *Client, path string, in any) (T, error) {
	return Call[T](ctx, c, http.MethodPost, path, nil, in)
}

// Call is like Get and Post, for any HTTP method.
func Call[T any](ctx context.Context, c *Client, method, path string, v url.Values, in any) (out T, err error) {
	err = c.call(ctx, method, path, v, in, &out)
	return out, err
}

// call makes one call, and decodes the answer into out, which is a pointer.
func (c *Client) call(ctx context.Context, method, path string, v url.Values, in, out any) error {
	res, err := c.Send(ctx, method, path, v, in)
	if err != nil {
		return err
	}
	return decodeAnswer(ctx, res, path, out)
}

// decodeAnswer decodes the body of a response into out, and closes it.
func decodeAnswer(ctx context.Context, res *http.Response, path string, out any) error {
	defer res.Body.Close()
	if err := json.NewDecoder(io.LimitReader(res.Body, responseBytesMax)).Decode(out); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return Problemf(CodeUnreadable, "is the node of the same version?", "read the answer of %s: %v", path, err)
	}
	return nil
}

// Send makes one call and converts every unsuccessful response into an error. The caller closes the body.
func (c *Client) Send(ctx context.Context, method, path string, v url.Values, in any) (*http.Response, error) {
	header := http.Header{}
	var body []byte
	if in != nil {
		var err error
		body, err = json.Marshal(in)
		if err != nil {
			return nil, fmt.Errorf("encode request of %s: %w", path, err)
		}
		header.Set("Content-Type", jsonType)
	}
	if c.token != "" {
		header.Set("Authorization", "Bearer "+c.token)
	}
	// A write to a remote node carries an idempotency key, so that retrying it has no second effect.
	if c.socket == "" && method != http.MethodGet {
		header.Set(HeaderIdempotencyKey, rand.Text())
	}
	backoff := task.Backoff{First: initialRetryDelay, Max: initialRetryDelay << retriesMax}
	for retries := 0; ; retries++ {
		req, err := http.NewRequestWithContext(ctx, method, c.base+path, bytes.NewReader(body))
		if err != nil {
			return nil, fmt.Errorf("build request of %s: %w", path, err)
		}
		req.Header, req.URL.RawQuery = header, v.Encode()
		res, err := c.roundTrip(req)
		// waitForRetry reports whether the call failed in a way that is worth a retry. If so, it first sleeps for the
		// back-off delay.
		if retry := c.waitForRetry(ctx, retries, &backoff, err); !retry {
			return res, err
		}
	}
}

func (c *Client) roundTrip(req *http.Request) (*http.Response, error) {
	res, err := c.http.Do(req)
	if err != nil {
		return nil, c.transportError(req.Context(), err)
	}
	if res.StatusCode/100 == 2 {
		return res, nil
	}
	defer res.Body.Close()
	var p Problem
	if err := json.NewDecoder(io.LimitReader(res.Body, lineBytesMax)).Decode(&p); err != nil || p.Code == "" {
		return nil, Problemf(CodeUnreadable, "is the node of the same version?", "the node answered %s with status %d",
			req.URL.Path, res.StatusCode)
	}
	// This client authenticates with a token or a certificate, so replace the node's request to log in.
	if p.Code == CodeLogin {
		p.Message = "the node does not know this token or certificate"
		p.Hint = "it may have ended or been revoked: make a new one"
	}
	return nil, &p
}

func (c *Client) transportError(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case c.socket == "":
		return c.unreachableRemote(err)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ECONNREFUSED):
		return Problemf(CodeNotRunning, "start it with: fengsui node run", "no node is running on %s", c.socket)
	case errors.Is(err, fs.ErrPermission):
		return Problemf(CodeNotAllowed, "run the command as the user that runs the node, or as root",
			"may not open %s", c.socket)
	default:
		return Problemf(CodeInterrupted, "", "call the node on %s: %v", c.socket, err)
	}
}

// Upload posts the size bytes of file to a [HandleUpload] route, and decodes the answer into out, which is a pointer.
func (c *Client) Upload(ctx context.Context, route string, v url.Values, file io.Reader, size int64, out any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.base+route, file)
	if err != nil {
		return fmt.Errorf("build request of %s: %w", route, err)
	}
	req.URL.RawQuery = v.Encode()
	req.ContentLength = size
	req.Header.Set("Content-Type", binaryType)
	if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	res, err := c.roundTrip(req)
	if err != nil {
		return err
	}
	return decodeAnswer(ctx, res, route, out)
}

// Download posts r to route and copies the response body to w. It returns an error if the response's trailer marks the
// body as incomplete.
func (c *Client) Download(ctx context.Context, route string, r any, w io.Writer) error {
	return c.DownloadWithHeader(ctx, route, r, w, func(http.Header) {})
}

// DownloadWithHeader is like Download, but first passes the response header to the callback.
func (c *Client) DownloadWithHeader(
	ctx context.Context, route string, r any, w io.Writer, onHeader func(http.Header),
) error {
	res, err := c.Send(ctx, http.MethodPost, route, nil, r)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	onHeader(res.Header)
	if _, err := io.Copy(w, res.Body); err != nil {
		return fmt.Errorf("read the answer of %s: %w", route, err)
	}
	switch reason := res.Trailer.Get(trailerEnd); {
	case reason == "":
		return nil
	case res.Trailer.Get(trailerPartial) != "":
		return PartialError(reason)
	default:
		return fmt.Errorf("it ends early: %s", reason)
	}
}

// Do makes a call whose response has no content.
func (c *Client) Do(ctx context.Context, method, path string, in any) error {
	_, err := Call[struct{}](ctx, c, method, path, nil, in)
	return err
}

// File sends a GET request and returns the raw response body.
func (c *Client) File(ctx context.Context, route string, v url.Values) ([]byte, error) {
	res, err := c.Send(ctx, http.MethodGet, route, v, nil)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	file, err := io.ReadAll(http.MaxBytesReader(nil, res.Body, responseBytesMax))
	if err != nil {
		return nil, fmt.Errorf("read the answer of %s: %w", route, err)
	}
	return file, nil
}
