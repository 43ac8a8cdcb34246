package api

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"fengsui/node/auth/user"
	"fengsui/node/auth/user/idp"
)

// Captcha is the CAPTCHA image that a user solves before logging in.
type Captcha struct {
	ID  string `json:"id"`
	PNG []byte `json:"png"`
}

// Login is the first step of a login: name, password and CAPTCHA. CaptchaID is the ID of the Captcha, and CaptchaAnswer
// is the text that its image shows.
type Login struct {
	Name          string `json:"name" maxLength:"64"`
	Password      string `json:"password" maxLength:"256"`
	CaptchaID     string `json:"picture" doc:"id of the picture"`
	CaptchaAnswer string `json:"letters" maxLength:"16" doc:"what stands in it"`
}

// LoginCode is the second step of a login: a one-time or recovery code.
type LoginCode struct {
	Ticket string `json:"ticket"`
	Code   string `json:"code" maxLength:"32" doc:"a one-time code, or a recovery code"`
}

// LoginLink is a one-time login link for a new account.
type LoginLink struct {
	Link string `json:"link"`
}

// LoginStep describes the next step of a login. If a second factor is needed, the client sends Ticket back with it.
type LoginStep struct {
	Next          string    `json:"next" enum:"code,in"` // code: answer with a second factor. in: logged in
	Ticket        string    `json:"ticket,omitempty"`
	Kinds         []string  `json:"kinds,omitempty"` // kinds of second factor that are accepted
	Name          string    `json:"name,omitempty"`
	LastLogin     time.Time `json:"last_login,omitzero"`
	LastLoginFrom string    `json:"last_from,omitempty"`
}

// LoginOptions holds the settings that the login page needs.
type LoginOptions struct {
	Site           string `json:"site"`
	Provider       string `json:"provider,omitempty"` // title of the OpenID provider, if there is one
	MaxFailures    int    `json:"failures"`           // number of failures that locks an account
	LockoutMinutes int    `json:"locked_minutes"`
}

// Ticket identifies a login in progress.
type Ticket struct {
	Ticket string `json:"ticket" maxLength:"64"`
	// URL is the OpenID provider's page at which the login continues.
	URL string `json:"url,omitempty" doc:"where it goes on"`
}

// ProviderReturn holds the parameters that a browser brings back from the OpenID provider, and the ticket that the
// browser kept.
type ProviderReturn struct {
	Ticket string `json:"ticket" maxLength:"64"`
	State  string `json:"state" maxLength:"64"`
	Code   string `json:"code" maxLength:"4096"`
}

// Pass is a credential that a site issues to one of its users for logging in at a site below.
type Pass struct {
	Pass string `json:"pass" maxLength:"16384"`
}

// PassRequest requests a Pass for a site.
type PassRequest struct {
	Site string `json:"site" maxLength:"16"`
}

// Challenge is the WebAuthn challenge that a browser passes to a passkey's authenticator.
type Challenge struct {
	ID      string          `json:"id"`
	Options json.RawMessage `json:"options" doc:"publicKey of navigator.credentials, bytes in base64url"`
}

// PasskeyAnswer is the authenticator's response to a Challenge.
type PasskeyAnswer struct {
	Challenge  string `json:"challenge" maxLength:"64"`
	Credential string `json:"credential" maxLength:"32768" doc:"the PublicKeyCredential as JSON"`
	// Ticket is set during a login, and Name when a new passkey is registered.
	Ticket string `json:"ticket,omitempty" maxLength:"64" doc:"of a login"`
	Name   string `json:"name,omitempty" maxLength:"64" doc:"of a new key"`
}

// OwnAlerts is one page of the alerts about the networks and assets of the caller's unit (organisation), newest first.
type OwnAlerts struct {
	Networks []string   `json:"networks"`
	Alerts   []OwnAlert `json:"alerts"`

	Total     int       `json:"total" doc:"alerts that match, on all pages"`
	Next      string    `json:"next,omitempty" doc:"send it as after to get the next page"`
	Days      int       `json:"days" doc:"older alerts are not listed"`
	Since     time.Time `json:"since" doc:"the list is complete from this time on, unless it is partial"`
	Truncated bool      `json:"truncated,omitempty" doc:"the unit has more alerts than the node can list, so since is later than days would give"`
	Partial   bool      `json:"partial,omitempty" doc:"alerts may be missing, because the node is still reading them or a file is damaged"`
}

// OwnAlert is an alert without its payload.
type OwnAlert struct {
	ID     string    `json:"id"`
	Time   time.Time `json:"time"`
	Msg    string    `json:"msg"`
	MsgZH  string    `json:"msg_zh,omitempty"`
	Source string    `json:"source"`
	Target string    `json:"target"`
}

// SetupOverview summarizes the tree of sites for a user who is still setting up an account. It contains no addresses
// and no alert details.
type SetupOverview struct {
	Sites           []SetupOverviewSite `json:"sites"`  // this one first
	Alerts          uint64              `json:"alerts"` // alerts received at this site
	DiscardedAlerts uint64              `json:"shed"`
	// LatencyMillis is the median time from the detection of an alert to its arrival at this site, over the newest
	// alerts.
	LatencyMillis   float64   `json:"climb_ms"`
	NewestOrigin    string    `json:"origin,omitempty"` // origin of the newest alert
	NewestDetected  time.Time `json:"detected,omitzero"`
	PolicyIssued    time.Time `json:"issued,omitzero"` // when the newest policy was issued
	NodesWithPolicy int       `json:"applied"`         // nodes that have applied that policy
}

// SetupOverviewSite is one site in a SetupOverview.
type SetupOverviewSite struct {
	Site   string `json:"site"`
	Name   string `json:"name"`
	Parent string `json:"parent,omitempty"`
	Online bool   `json:"online"`
}

// Me describes the calling user and the current session. Number identifies the account, and Unit is the user's
// organisation. The session ends at Until. Rules holds the site's rules for passwords and logins.
type Me struct {
	Number   uint32       `json:"number"`
	Name     string       `json:"name"`
	FullName string       `json:"full,omitempty"`
	Unit     string       `json:"unit,omitempty"`
	Roles    []user.Role  `json:"roles"`
	Rights   []user.Right `json:"rights"`
	// setup steps that the user must complete first: "password", "factor" (a second factor)
	Todo              []string  `json:"todo"`
	Locked            bool      `json:"locked"` // the session is locked until a second factor is given
	IdleMinutes       int       `json:"idle_minutes"`
	Until             time.Time `json:"until"`
	Factors           []Factor  `json:"factors"`
	RecoveryCodesLeft int       `json:"recovery_codes"` // unused recovery codes
	LastLogin         time.Time `json:"last_login"`
	LastLoginFrom     string    `json:"last_from,omitempty"`
	Site              string    `json:"site"`
	// who authenticates the account: ldap, oidc, or above (a site above); "" for a local password
	Source string     `json:"source,omitempty"`
	ByLink bool       `json:"by_link"` // logged in by a LoginLink, so no old password is needed
	Rules  user.Rules `json:"rules"`
}

// Factor is a second authentication factor.
type Factor struct {
	ID    string    `json:"id"`
	Kind  string    `json:"kind"`
	Name  string    `json:"name,omitempty"`
	Added time.Time `json:"added"`
}

// NewPassword changes the caller's own password.
type NewPassword struct {
	Old string `json:"old" maxLength:"256"`
	New string `json:"new" maxLength:"256"`
}

// FactorOffer is a new TOTP secret. The node generates it, and the user sends it back with a first valid code to
// register it as a second factor.
type FactorOffer struct {
	Kind   string `json:"kind" enum:"totp,totp-sm3"`
	URL    string `json:"url,omitempty"`
	Secret string `json:"secret,omitempty"`
	Name   string `json:"name,omitempty" maxLength:"64"`
	Code   string `json:"code,omitempty" maxLength:"16"`
}

// RecoveryCodes are one-time codes that can replace a second factor. They are shown only once.
type RecoveryCodes struct {
	Codes []string `json:"codes"`
}

// Session is one login session of a user. From is the client's address, and Factors names the authentication factors
// that were used. Current marks the session that made the request.
type Session struct {
	ID      string    `json:"id"`
	Began   time.Time `json:"began"`
	Until   time.Time `json:"until"`
	From    string    `json:"from"`
	Factors string    `json:"factors"`
	Current bool      `json:"this"`
}

// TokenRequest requests an API token with which a program acts on the caller's behalf. The token is valid for Days
// days. If Request holds a certificate signing request, the response has a certificate instead of a token.
type TokenRequest struct {
	Name   string       `json:"name" minLength:"1" maxLength:"64"`
	Rights []user.Right `json:"rights" minItems:"1"`
	Days   int          `json:"days" format:"days" minimum:"1" maximum:"365"`

	Request string `json:"request,omitempty" maxLength:"4096" doc:"PKCS#10 of an SM2 key, as PEM: the answer is then a certificate instead of a token"`
}

// TokenInfo describes a token in a list. Certificate is true if the credential is a certificate instead of a token.
type TokenInfo struct {
	ID      string       `json:"id"`
	Name    string       `json:"name"`
	Rights  []user.Right `json:"rights"`
	Created time.Time    `json:"made"`
	Until   time.Time    `json:"until"`

	Certificate bool `json:"certificate,omitempty"`
}

// Token is a new API token. It is shown only once.
type Token struct {
	Token string `json:"token"`

	Certificate string `json:"certificate,omitempty" doc:"PEM; the token is then empty"`
}

// User is an account as administrators see it. Number identifies the account, and Revision identifies its current
// version. Until is the time at which the account expires, or zero for never.
type User struct {
	Number      uint32      `json:"number"`
	Revision    uint32      `json:"revision"`
	Name        string      `json:"name"`
	FullName    string      `json:"full,omitempty"`
	Unit        string      `json:"unit,omitempty"`
	Phone       string      `json:"phone,omitempty"`
	Roles       []user.Role `json:"roles"`
	DirectRoles []user.Role `json:"own_roles"` // roles assigned directly, not through a group
	Groups      []string    `json:"groups"`
	// who authenticates the account: ldap, oidc, or above (a site above); "" for a local password
	Source              string    `json:"source,omitempty"`
	LockedForInactivity bool      `json:"unused"` // locked because it has not been used for too long
	Created             time.Time `json:"made"`
	Until               time.Time `json:"until,omitzero"`
	// DisabledReason is the reason why the account is disabled, or "" if it is enabled.
	DisabledReason string `json:"stopped,omitempty"`
	// LockedUntil is the time at which the account's lock ends.
	LockedUntil time.Time `json:"locked,omitzero"`
	// MustChangePassword is set if the password must be changed before anything else.
	MustChangePassword bool      `json:"fresh"`
	Factors            []Factor  `json:"factors"`
	LastLogin          time.Time `json:"seen,omitzero"`
	LastLoginFrom      string    `json:"from,omitempty"`
	Sessions           int       `json:"sessions"`
}

// NewUser describes an account to create.
type NewUser struct {
	Name     string      `json:"name" minLength:"1" maxLength:"64"`
	FullName string      `json:"full,omitempty" maxLength:"128"`
	Unit     string      `json:"unit,omitempty" maxLength:"256"`
	Phone    string      `json:"phone,omitempty" maxLength:"64"`
	Roles    []user.Role `json:"roles,omitempty"`
	Groups   []string    `json:"groups,omitempty" maxItems:"32"`
	Until    time.Time   `json:"until,omitzero" format:"expiry"`
	// SoleOfficer creates the account for a site that is run by one person. The account gets the roles of system
	// administrator, security administrator, duty officer and analyst. The flag is accepted only on the node's local
	// socket.
	SoleOfficer bool `json:"sole,omitempty" doc:"the site's only officer: system and security administrator, duty officer and analyst. At the local socket only"`
}

// UserChange lists changes to an account. Omitted fields stay unchanged.
type UserChange struct {
	// Revision, if set, is the revision that the caller has seen. The change is refused if the account has a newer one.
	Revision uint32      `json:"revision,omitempty" doc:"the one that was looked at; refused when there is a newer one"`
	FullName *string     `json:"full,omitempty" maxLength:"128"`
	Unit     *string     `json:"unit,omitempty" maxLength:"256"`
	Phone    *string     `json:"phone,omitempty" maxLength:"64"`
	Roles    []user.Role `json:"roles,omitzero"`
	Groups   []string    `json:"groups,omitzero" maxItems:"32"`
	Until    *time.Time  `json:"until,omitempty" format:"expiry"`
	// DisabledReason disables the account and gives the reason. An empty string enables it.
	DisabledReason *string `json:"stopped,omitempty" maxLength:"200" doc:"why; empty: the account goes on"`
}

// FirstPassword is an account with its initial password. The password is shown once, and must be changed at the first
// login.
type FirstPassword struct {
	User     User   `json:"user"`
	Password string `json:"password"`
}

// RoleList holds the rights of each role, and the login rules. Bounds gives the allowed range of each numeric login
// rule.
type RoleList struct {
	Roles           []RoleRights         `json:"roles"`
	Rights          []user.Right         `json:"rights"`
	Rules           user.Rules           `json:"rules"`
	Bounds          []user.Bound         `json:"bounds"`
	ApprovalClasses []user.ApprovalClass `json:"matters"` // classes of action that can require an approver

	// SiteRights lists the rights that a custom role may have.
	SiteRights []user.Right `json:"site_rights,omitempty" doc:"those that a role of the site's own may have"`
}

// RoleRights is one role.
type RoleRights struct {
	Role   user.Role    `json:"role"`
	Rights []user.Right `json:"rights"`

	Custom      bool   `json:"custom,omitempty" doc:"the site has defined it"`
	Description string `json:"description,omitempty"`
}

// Roles returns the rights of each role, and the login rules.
func (c *Client) Roles(ctx context.Context) (RoleList, error) {
	return Get[RoleList](ctx, c, RouteRoles, nil)
}

// SetLoginRules sets the rules for passwords and logins.
func (c *Client) SetLoginRules(ctx context.Context, r user.Rules) error {
	_, err := Call[struct{}](ctx, c, http.MethodPut, RouteLoginRules, nil, r)
	return err
}

// UserGroups lists the user groups.
func (c *Client) UserGroups(ctx context.Context) ([]user.Group, error) {
	return Get[[]user.Group](ctx, c, RouteUserGroups, nil)
}

// SetGroup creates or replaces a group.
func (c *Client) SetGroup(ctx context.Context, g user.Group) error {
	_, err := Call[struct{}](ctx, c, http.MethodPost, RouteUserGroups, nil, g)
	return err
}

// RemoveGroup removes a group.
func (c *Client) RemoveGroup(ctx context.Context, name string) error {
	_, err := Call[struct{}](ctx, c, http.MethodDelete, FillRoute(RouteUserGroup, name), nil, nil)
	return err
}

// Admissions lists this site's admissions. An admission is a grant that lets users of a site above log in at this site.
func (c *Client) Admissions(ctx context.Context) ([]user.Admission, error) {
	return Get[[]user.Admission](ctx, c, RouteAdmissions, nil)
}

// Admit admits users of a site above.
func (c *Client) Admit(ctx context.Context, a user.Admission) (user.Admission, error) {
	return Post[user.Admission](ctx, c, RouteAdmissions, a)
}

// EndAdmission ends an admission early.
func (c *Client) EndAdmission(ctx context.Context, id string) error {
	_, err := Call[struct{}](ctx, c, http.MethodDelete, FillRoute(RouteAdmission, id), nil, nil)
	return err
}

// Directories returns the configured external user directories, without their secrets.
func (c *Client) Directories(ctx context.Context) (idp.Directories, error) {
	return Get[idp.Directories](ctx, c, RouteDirectories, nil)
}

// SetDirectories replaces the external user directories.
func (c *Client) SetDirectories(ctx context.Context, d idp.Directories) error {
	_, err := Call[struct{}](ctx, c, http.MethodPut, RouteDirectories, nil, d)
	return err
}
