package enrol

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"fengsui/cascade/ferry"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Join enrols with a token, as the first node of a child site or as an additional node of a site. It waits for the
// decision until ctx ends. If run again with the same token after any interruption, it keeps its keys and resumes where
// it stopped. An existing site joins the token's parent and keeps its data.
//
// via, if not empty, replaces the addresses in the token, for example with a relay or a NAT address.
func Join(ctx context.Context, cfg Config, token string, via []string) error {
	cfg.setDefaults()
	invitation, err := ParseInvitation(token)
	if err != nil {
		return err
	}
	t := invitation.Token
	cfg.isFromTable = invitation.IsFromTable()
	if identity.Site(t.GetSite()) != cfg.Site {
		if (store{cfg.Dir}).has(nodeCrtFile) {
			return fmt.Errorf("the token is for site %s, and %s holds %s. A site's code cannot be changed: ask for a token for %s, or use this one with an empty data directory",
				t.GetSite(), cfg.Dir, cfg.Site, cfg.Site)
		}
		return fmt.Errorf("the token is for site %s, this node is configured for %s", t.GetSite(), cfg.Site)
	}
	if t.GetNode() != "" && t.GetNode() != cfg.Node {
		return fmt.Errorf("the token is for node %s, this one is configured as %s", t.GetNode(), cfg.Node)
	}
	if len(via) > 0 {
		t.Addresses = slices.Clone(via)
	}
	files, release, alreadyEnrolled, err := prepareDir(&cfg)
	// A running node holds the directory's lock. That is fine only if it was enrolled with this token.
	_, inUse := errors.AsType[*durable.InUseError](err)
	if inUse && (store{cfg.Dir}).has(nodeCrtFile) {
		if !UsedToken(cfg.Dir, token) {
			return fmt.Errorf("the token was not used: stop the node, run this command again, and start it (%w)", err)
		}
		cfg.Progress("it was enrolled with this token and runs: nothing is left to do")
		return nil
	}
	if err != nil {
		return err
	}
	defer release()
	if alreadyEnrolled {
		// The site already exists, and now joins the token's parent.
		if err := joinExistingSite(ctx, &cfg, t); err != nil {
			return err
		}
		return files.ensureRecoveryKey(&cfg)
	}
	if t.GetPurpose() == wire.PurposeNode {
		return joinAsNode(ctx, &cfg, files, t)
	}
	return joinAsChildSite(ctx, &cfg, files, t)
}

// joinAsChildSite sets up the first node of a child site.
func joinAsChildSite(ctx context.Context, cfg *Config, files store, t *wire.Token) error {
	cfg.Progress(fmt.Sprintf("making the keys of %s/%s in %s", cfg.Site, cfg.Node, cfg.Dir))
	nodeKey, siteKey, _, err := loadOrCreateKeys(files, cfg)
	if err != nil {
		return err
	}
	request, err := identity.NewRequest(siteKey, cfg.Site, "" /* node */)
	if err != nil {
		return fmt.Errorf("ask for a site certificate: %w", err)
	}
	name := cfg.Name
	if name == "" {
		name = cfg.Site.String()
	}
	enrolled, err := requestEnrolment(ctx, cfg, t, nodeKey, request, name)
	if err != nil {
		return err
	}
	root := enrolled.Chain[len(enrolled.Chain)-1]
	// The parent has certified the site's key. With that key, the site now certifies its first node itself.
	chain, err := issueNode(siteKey, enrolled.Chain, cfg.Node, nodeKey.Public(), cfg.Now())
	if err != nil {
		return err
	}
	if err := files.write(trustFile, identity.MarshalPEM([]*identity.Certificate{root})); err != nil {
		return err
	}
	addrs := enrolled.Addresses
	if len(addrs) == 0 {
		addrs = t.GetAddresses()
	}
	// Member records the site and node that this directory belongs to. First marks the node that bootstraps the site's
	// cluster.
	if err := files.writeMember(Member{
		Site: cfg.Site, Name: cfg.Name, Node: cfg.Node, First: true, Invite: inviteID(t), ListenTCP: cfg.ListenTCP,
		Parent: &ParentSite{Site: enrolled.Site, Addrs: addrs, RootFingerprint: root.Fingerprint().String()},

		ChoseBuiltin: true,
	}); err != nil {
		return err
	}
	if err := files.ensureRecoveryKey(cfg); err != nil {
		return err
	}
	// The node's certificate is written last, because its presence marks the setup as complete. The root, which ends
	// the chain, is left out because it is in the trust file.
	if err := files.write(nodeCrtFile, identity.MarshalPEM(chain[:len(chain)-1])); err != nil {
		return err
	}
	cfg.Progress(fmt.Sprintf("%s is enrolled below %s", cfg.Site, enrolled.Site))
	return nil
}

// joinAsNode sets up an additional node of a site.
func joinAsNode(ctx context.Context, cfg *Config, files store, t *wire.Token) error {
	cfg.Progress(fmt.Sprintf("making the key of %s/%s in %s", cfg.Site, cfg.Node, cfg.Dir))
	nodeKey, err := files.nodeKey(cfg.Passphrase)
	if err != nil {
		return err
	}
	request, err := identity.NewRequest(nodeKey, cfg.Site, cfg.Node)
	if err != nil {
		return fmt.Errorf("ask for a node certificate: %w", err)
	}
	enrolled, err := requestEnrolment(ctx, cfg, t, nodeKey, request, cfg.Node)
	if err != nil {
		return err
	}
	secrets, err := openSecrets(nodeKey, enrolled.Secrets, cfg.Site)
	if err != nil {
		return err
	}
	// The chain is the node's certificate followed by the site's, which must match the site key received.
	if len(enrolled.Chain) < 2 || !enrolled.Chain[1].PublicKey().Equal(secrets.SiteKey.Public()) {
		return fmt.Errorf("the secrets received do not belong to the certificate of site %s", cfg.Site)
	}
	if err := files.writeSecrets(nodeKey, &secrets); err != nil {
		return err
	}
	root := enrolled.Chain[len(enrolled.Chain)-1]
	if err := files.write(trustFile, identity.MarshalPEM([]*identity.Certificate{root})); err != nil {
		return err
	}
	addrs := enrolled.Addresses
	if len(addrs) == 0 {
		addrs = t.GetAddresses()
	}
	if err := files.writeMember(Member{
		Site:      cfg.Site,
		Name:      secrets.Name,
		Node:      cfg.Node,
		Peers:     addrs,
		NodeKeys:  secrets.NodeKeys, // the names and keys of the site's nodes
		Invite:    inviteID(t),
		ListenTCP: cfg.ListenTCP,

		ChoseBuiltin: true,
	}); err != nil {
		return err
	}
	// As for a child site, the certificate chain is written last and without the root.
	if err := files.write(nodeCrtFile, identity.MarshalPEM(enrolled.Chain[:len(enrolled.Chain)-1])); err != nil {
		return err
	}
	cfg.Progress(fmt.Sprintf("%s/%s is enrolled", cfg.Site, cfg.Node))
	return nil
}

// requestEnrolment sends a certificate request to the inviting site, over a link that uses a temporary enrolment
// certificate, and waits for the decision.
func requestEnrolment(
	ctx context.Context,
	cfg *Config,
	t *wire.Token,
	nodeKey *gmcrypto.PrivateKey,
	request []byte,
	name string,
) (*register.Enrolled, error) {
	if err := reportFingerprint(cfg, t, request); err != nil {
		return nil, err
	}
	// The certificate is backdated, so that it is valid even if the other side's clock is behind.
	enrolCert, err := identity.NewEnrolmentCertificate(nodeKey, cfg.Site, cfg.Node, cfg.Now().Add(-backdating))
	if err != nil {
		return nil, fmt.Errorf("create the temporary enrolment certificate: %w", err)
	}
	// A further node of a site joins over the site's own network.
	if cfg.Folders.ToParent != "" && t.GetPurpose() == wire.PurposeSite {
		signer := ferry.Signer{Key: nodeKey, Chain: []*identity.Certificate{enrolCert}}
		return enrolByFiles(ctx, cfg, t, signer, request, name)
	}
	verify := register.VerifyParent(t, cfg.Now)
	transport, err := link.Open(link.Config{
		Listen:     ":0",
		PacketConn: cfg.Socket,
		TCP:        cfg.TCP,
		Key:        nodeKey,
		Chain:      func() []*identity.Certificate { return []*identity.Certificate{enrolCert} },
		Logger:     cfg.Logger,
		Advertise:  "127.0.0.1:1", // unused: no peer dials an enrolling node
		Verify: func(chain []*identity.Certificate) (identity.Peer, error) {
			p, err := verify(chain)
			if hint := ClockHint(err, cfg.Now()); hint != "" {
				err = fmt.Errorf("%w: %s", err, hint)
			}
			return p, err
		},
	})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err := transport.Close(); err != nil {
			cfg.Logger.Debug("closing the enrolment link failed", "error", err)
		}
	}()
	reported := map[string]bool{}
	reportOnce := func(text string) {
		if !reported[text] { // an unreachable parent is reported only once
			reported[text] = true
			cfg.Progress(text)
		}
	}
	nextAddr := 0
	return cfg.enrolPatiently(ctx, register.EnrolConfig{
		Token: t, Request: request, ChannelKey: nodeKey.Public(), Name: name, Addresses: cfg.Advertise, Now: cfg.Now,
		// Open tries each address of the token once, continuing after the one that it tried last.
		Open: func(ctx context.Context) (net.Conn, error) {
			var errs []error
			for range t.GetAddresses() {
				addr := t.GetAddresses()[nextAddr%len(t.GetAddresses())]
				nextAddr++
				reportOnce("asking " + t.GetParent() + " at " + addr)
				target := link.Target{Addr: addr, Site: identity.Site(t.GetParent())}
				stream, err := transport.OpenStream(ctx, target, link.KindEnrol)
				if err == nil {
					return stream, nil
				}
				errs = append(errs, err)
			}
			return nil, errors.Join(errs...)
		},
		Pending: reportOnce,
		Retry:   func(err error) { reportOnce(fmt.Sprintf("%s: %v: trying again", t.GetParent(), oneLine(err))) },
	})
}

// oneLine keeps joined errors on one line.
func oneLine(err error) string {
	b := []byte(err.Error())
	for i, c := range b {
		if c == '\n' {
			b[i] = ';'
		}
	}
	return string(b)
}
