package demo

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

// consoleLinks are the URLs that open the console of the province, the demo's top site.
type consoleLinks struct {
	admin    string
	host     string // opens the compromised host's page as the administrator
	campaign string // likewise for the intrusion across sites, if there is one
	roles    map[user.Role]string
}

// adminAccount is a site's first account. As the site's only security officer, it has the roles of both administrators,
// the duty officer and the analyst, but not the auditor's.
func adminAccount() api.NewUser {
	return api.NewUser{Name: "admin", FullName: "管理员", Roles: user.SoleOfficerRoles(), SoleOfficer: true}
}

// roleAccounts returns one account for each role. The duty officer's account and the account of a unit (a monitored
// organisation) belong to persons in the demo's contact directory.
func roleAccounts() []api.NewUser {
	account := func(role user.Role, name, full string, groups ...string) api.NewUser {
		return api.NewUser{Name: name, FullName: full, Roles: []user.Role{role}, Groups: groups}
	}
	return []api.NewUser{
		account(user.RoleSystem, "huanglixin", "黄立新"),
		account(user.RoleSecurity, "linxiaotong", "林晓彤"),
		account(user.RoleAuditor, "hezhiming", "何志明"),
		account(user.RoleDuty, "jiangchen", "江晨", staffGroup), account(user.RoleAnalyst, "fanghui", "方慧", staffGroup),
		account(user.RoleLeader, "luowenbin", "罗文斌", staffGroup), account(user.RoleUnit, "hejunjie", "何俊杰", unitGroup),
	}
}

// withAccounts fills in the account name, the last column of a CSV table of persons, for those in roleAccounts.
func withAccounts(persons string) string {
	rows := strings.Split(persons, "\n")
	for i, row := range rows {
		for _, u := range roleAccounts() {
			if strings.HasPrefix(row, u.FullName+",") {
				rows[i] += u.Name
			}
		}
	}
	return strings.Join(rows, "\n")
}

// openConsole creates the province's accounts, and starts the login proxy, which runs until ctx ends. The proxy logs a
// browser in without a password when it opens a link that carries an account's secret.
func (s *scenario) openConsole(ctx context.Context) (consoleLinks, error) {
	links := consoleLinks{roles: map[user.Role]string{}}
	n := s.lab.Site(province)[0]
	proxy, err := newLoginProxy(ctx, n)
	if err != nil {
		return links, fmt.Errorf("ask %s for its console: %w", n.ID(), err)
	}
	address, err := serveOnLoopback(ctx, &s.wg, proxy)
	if err != nil {
		return links, err
	}
	// A locked session would ask for the account's random password, which the user does not know.
	s.wg.Go(func() { proxy.keepUnlocked(ctx) })
	welcome := "http://" + address + "/welcome"
	secret, err := addAccount(ctx, proxy, adminAccount())
	if err != nil {
		return links, err
	}
	links.admin = welcome + "#" + secret
	links.host = welcome + "?back=/compromised/" + string(s.intrusion.Host.ID) + "#" + secret
	if s.campaign.ID != "" {
		links.campaign = welcome + "?back=/compromised/campaigns/" + string(s.campaign.ID) + "#" + secret
	}
	// A bare demo has only minimal sample data, and a demo with a Shape simulates a whole province. Neither gets an
	// account for each role.
	if s.opts.Bare || s.opts.Shape != (Shape{}) {
		return links, nil
	}
	if err := addGroups(ctx, n.Client()); err != nil {
		return links, err
	}
	for _, u := range roleAccounts() {
		secret, err := addAccount(ctx, proxy, u)
		if err != nil {
			return links, err
		}
		links.roles[u.Roles[0]] = welcome + "#" + secret
	}
	return links, nil
}

// addAccount creates an account at the proxy's node, and returns the secret of its link.
func addAccount(ctx context.Context, proxy *loginProxy, u api.NewUser) (string, error) {
	created, err := proxy.node.Client().AddUser(ctx, u)
	if err != nil {
		return "", fmt.Errorf("make the account %s: %w", u.Name, err)
	}
	secret, err := proxy.addLink(ctx, created.User.Number)
	if err != nil {
		return "", fmt.Errorf("make a link to the account %s: %w", u.Name, err)
	}
	return secret, nil
}

// printSitesJSON prints the links and each site's console address and data directory as JSON.
func (s *scenario) printSitesJSON(ctx context.Context, links consoleLinks) error {
	sites := map[string]any{}
	for _, n := range s.lab.Nodes {
		st, err := n.Client().Status(ctx)
		if err != nil {
			return fmt.Errorf("ask %s for its console: %w", n.ID(), err)
		}
		if st.Console != "" {
			sites[n.Site] = map[string]string{"console": st.Console, "data": n.Data}
		}
	}
	s.out.writeJSON(map[string]any{
		"step":      "open",
		"link":      links.admin,
		"links":     links.roles,
		"host_link": links.host,
		"sites":     sites,
	})
	return nil
}

// printInstructions prints commands to try, followed by the links.
func (s *scenario) printInstructions(links consoleLinks) {
	s.out.heading("Still running", "the sites have an ordinary day now. In a second terminal try:")
	s.printCommand("topology show", province)
	s.printCommand("alert tail", province)
	s.printCommand("query 'event.severity:>=高危' --scope subtree", province)
	s.printCommand("policy status ruleset demo", province)
	s.printCommand("incident list", province)
	s.printCommand("node status", county)
	s.printCommand("enforce show", county)
	s.printCommand("ledger reconcile", city)
	s.printCommand("user add duty --role duty --group "+staffGroup+" --link", county)
	s.out.heading("Type here", "and watch the console:")
	s.out.write(indent + "cut " + city + "     mend " + city + "     attack " + county)
	if len(links.roles) > 0 {
		s.out.heading("One role each", "to see the console as that role does:")
		for _, role := range user.Roles() {
			s.out.write(indent + terminal.Pad(s.out.lang.T(string(role)), 12) + links.roles[role])
		}
	}
	s.out.heading("The console", "opens without a password, on this machine only:")
	s.out.write(indent + links.admin)
	s.out.heading("The compromised host", "its page, and the commands that list it and tell its story:")
	s.out.write(indent + links.host)
	s.printCommand("compromised list --subtree", province)
	s.printCommand("compromised show "+s.intrusion.Host.Address, province)
	if links.campaign != "" {
		s.out.heading("The intrusion across sites", "its hosts, its spread, the incident and the blocks:")
		s.out.write(indent + links.campaign)
		s.printCommand("compromised campaigns "+string(s.campaign.ID), province)
	}
	s.out.write("\n  " + s.out.style.Dim(s.out.sprintf("Ctrl-C ends everything and removes %s", s.lab.Dir)))
}

// printCommand prints a command line that asks the first node of a site.
func (s *scenario) printCommand(command, site string) {
	flags := "--data " + s.lab.Site(site)[0].Data
	if s.out.lang.Language == i18n.Chinese {
		flags += " --lang zh"
	}
	s.out.write(indent + s.opts.Program + " " + command + " " + s.out.style.Dim(flags))
}
