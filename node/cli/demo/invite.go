package demo

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// createAdmin creates the province's first account, with every role but the auditor's, and returns its one-time login
// URL.
func (s *scenario) createAdmin(ctx context.Context) (string, error) {
	return s.newAccount(ctx, api.NewUser{
		Name:        "admin",
		FullName:    "管理员",
		Roles:       user.SoleOfficerRoles(),
		SoleOfficer: true,
	})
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

// createRoleAccounts creates an account for each role, and returns their one-time login URLs. It creates none with the
// option Bare, which omits most sample data.
func (s *scenario) createRoleAccounts(ctx context.Context) (links map[user.Role]string, err error) {
	links = map[user.Role]string{}
	if s.opts.Bare {
		return links, nil
	}
	if err := addGroups(ctx, s.lab.Node(province+"/n1").Client()); err != nil {
		return nil, err
	}
	for _, u := range roleAccounts() {
		links[u.Roles[0]], err = s.newAccount(ctx, u)
		if err != nil {
			return nil, err
		}
	}
	return links, nil
}

// newAccount creates an account at the province, and returns its one-time login URL.
func (s *scenario) newAccount(ctx context.Context, u api.NewUser) (string, error) {
	c := s.lab.Node(province + "/n1").Client()
	created, err := c.AddUser(ctx, u)
	if err != nil {
		return "", fmt.Errorf("make the account %s: %w", u.Name, err)
	}
	link, err := c.LinkUser(ctx, created.User.Number)
	if err != nil {
		return "", fmt.Errorf("make a link to the account %s: %w", u.Name, err)
	}
	st, err := c.Status(ctx)
	return st.Console + "/welcome#" + link.Link, err
}

// printSitesJSON prints the login URLs and each site's console address and data directory as JSON.
func (s *scenario) printSitesJSON(ctx context.Context, adminURL string, roleURLs map[user.Role]string) error {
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
	s.out.writeJSON(map[string]any{"step": "open", "link": adminURL, "links": roleURLs, "sites": sites})
	return nil
}

// printInstructions prints commands to try, followed by the console's login URL.
func (s *scenario) printInstructions(adminURL string, roleURLs map[user.Role]string) {
	heading := func(bold, dim string) {
		s.out.write("\n  " + s.out.style.Bold(bold) + "  " + s.out.style.Dim(dim) + "\n")
	}
	heading("Still running", "the sites have an ordinary day now. In a second terminal try:")
	// Each pair is a command and the site at which to run it.
	for _, c := range [][2]string{
		{"topology show", province},
		{"alert tail", province},
		{"query 'event.severity:>=高危' --scope subtree", province},
		{"policy status ruleset demo", province},
		{"incident list", province},
		{"node status", county},
		{"enforce show", county},
		{"ledger reconcile", city},
		{"user add duty --role duty --group " + staffGroup + " --link", county},
	} {
		s.out.write("     " + s.opts.Program + " " + c[0] + " " + s.out.style.Dim("--data "+s.lab.Site(c[1])[0].Data))
	}
	heading("Type here", "and watch the console:")
	s.out.write("     cut " + city + "     mend " + city + "     attack " + county)
	if len(roleURLs) > 0 {
		heading("One role each", "to see the console as that role does; use a private window:")
		for _, role := range user.Roles() {
			s.out.write(fmt.Sprintf("     %-9s %s", role, roleURLs[role]))
		}
	}
	heading("The console", "opens once, within the hour:")
	s.out.write("     " + adminURL)
	s.out.write("\n  " + s.out.style.Dim("Ctrl-C ends everything and removes "+s.lab.Dir))
}
