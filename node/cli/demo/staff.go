package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/cli/demo/day"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/notify/gateway"
)

// These are the two groups of user accounts at each site. They grant no permissions. They only link accounts to units,
// which are the organizations in the site's directory.
const (
	staffGroup = "duty-room"
	unitGroup  = "service-centre"
)

// unitsCSVFormat is a CSV table of units. The column "roles" lists a unit's roles in the emergency response plan, which
// are unrelated to the roles of accounts. The placeholder takes the duty room's roles. The duty room gets all the roles
// that the site has to fill, so that one user can act in each of them.
const unitsCSVFormat = `id,name,roles,group
duty-room,网络安全应急办,%s,` + staffGroup + `
service-centre,政务服务中心,成员单位;资产管理单位,` + unitGroup + `
education,教育局,成员单位;资产管理单位,
health,卫生健康局,成员单位;资产管理单位,
hrss,人社局,成员单位;资产管理单位,
archives,档案馆,资产管理单位,
finance,财政局,成员单位;资产管理单位,
`

// personsCSVFormat is a CSV table of staff. The column "filed" indicates whether a person is registered as the unit's
// leader or as its responder (the contact for incidents). The two placeholders take the account names of the duty
// officer and of the unit's responder. The phone numbers begin with 100, which no carrier assigns.
const personsCSVFormat = `name,unit,title,phone,filed,deputy,account
罗文斌,duty-room,副主任,10000000101,leader,许静,
许静,duty-room,科长,10000000102,,罗文斌,
陈志远,duty-room,值班员,10000000103,responder,江晨,%s
江晨,duty-room,值班员,10000000104,,陈志远,
吴绍华,duty-room,值班员,10000000105,,马骏,
马骏,duty-room,值班员,10000000106,,吴绍华,
方慧,duty-room,分析员,10000000107,,韩雪,
韩雪,duty-room,分析员,10000000108,,方慧,
丁宁,duty-room,分析员,10000000109,,苏晴,
苏晴,duty-room,分析员,10000000110,,丁宁,
郑凯,duty-room,工程师,10000000111,,,
唐雅琴,service-centre,主任,10000000201,leader,,
何俊杰,service-centre,运维,10000000202,responder,唐雅琴,%s
周建民,education,副局长,10000000301,leader,,
林楚珊,education,网管,10000000302,responder,,
庞海,health,信息科长,10000000401,leader,,
谭敏,health,网管,10000000402,responder,,
黄少群,hrss,信息科长,10000000501,leader,,
邹倩,hrss,网管,10000000502,responder,,
李敏,archives,网管,10000000601,responder,,
梁日新,finance,信息科长,10000000701,leader,,
郭颖,finance,网管,10000000702,responder,,
`

// setUpStaff gives a node's site a directory, a duty roster and a notification channel that writes
// files. The scenario's counties also get a scan report.
func (s *scenario) setUpStaff(ctx context.Context, n *Node) error {
	c := n.Client()
	linkRoleAccounts := !s.opts.Bare // a bare demo has no example accounts for the user roles
	if err := importDirectory(ctx, c, n.Site, linkRoleAccounts); err != nil {
		return err
	}
	if err := setUpRoster(ctx, c); err != nil {
		return err
	}
	if n.Site == county || n.Site == siblingCounty {
		// Package day simulates an ordinary day at a site. Only its hosts and their vulnerabilities are needed here.
		scanReport := vulnmgmt.Upload{Content: day.New(n.Site, siteName(n.Site), 0 /* no traffic */).Scan()}
		if _, err := vulnmgmtmod.ImportVulnerabilities.Call(ctx, c, api.BodyOf(scanReport)); err != nil {
			return err
		}
	}
	noticeDir := filepath.Join(s.lab.Dir, "notices", n.Site)
	channel := notify.Channel{Gateway: gateway.Gateway{Kind: gateway.File, Address: noticeDir}}
	channel.ID = "交换目录" // "exchange directory"
	return errors.Join(os.MkdirAll(noticeDir, 0o700), dispatchmod.SaveChannel.Do(ctx, c, api.BodyOf(channel)))
}

func addGroups(ctx context.Context, c *api.Client) error {
	return errors.Join(c.SetGroup(ctx, user.Group{Name: staffGroup, Roles: []user.Role{}}),
		c.SetGroup(ctx, user.Group{Name: unitGroup, Roles: []user.Role{}}))
}

// importDirectory imports a site's units and persons, and a county's assets. If linkRoleAccounts is set, the province's
// persons are linked to the demo's example accounts for the user roles (roleAccounts).
func importDirectory(ctx context.Context, c *api.Client, code string, linkRoleAccounts bool) error {
	// An empty Site selects the site that c is connected to.
	directory, err := dispatchmod.Directory.Call(ctx, c, dispatchmod.DirectoryInput{Site: ""})
	if err = errors.Join(err, addGroups(ctx, c)); err != nil {
		return err
	}
	var planRoles []string
	for _, r := range directory.Roles {
		// MustFill marks the emergency plan's roles that this site has to fill, which are those of its own tier.
		if r.MustFill {
			planRoles = append(planRoles, r.Role)
		}
	}
	officer, responder := "", ""
	switch code {
	case province:
		officer = "admin"
	case county:
		responder = "hejunjie"
		if _, err := c.AddUser(ctx, api.NewUser{
			Name:     responder,
			FullName: "何俊杰",
			Unit:     "政务服务中心",
			Roles:    []user.Role{user.RoleUnit},
		}); err != nil {
			return err
		}
	}
	personsCSV := fmt.Sprintf(personsCSVFormat, officer, responder)
	if code == province && linkRoleAccounts {
		personsCSV = withAccounts(personsCSV)
	}
	type table struct{ name, csv string }
	tables := []table{
		{name: "units", csv: fmt.Sprintf(unitsCSVFormat, strings.Join(planRoles, ";"))},
		{name: "persons", csv: personsCSV},
	}
	if code == county || code == siblingCounty {
		site := day.New(code, siteName(code), 0 /* no traffic is generated */)
		tables = append(tables, table{name: "assets", csv: site.Inventory()})
	}
	for _, t := range tables {
		result, err := dispatchmod.ImportEntries(t.name).Call(ctx, c,
			api.BodyOf(dispatchmod.TableImport{Content: []byte(t.csv)}))
		if err != nil {
			return err
		}
		if result.Bad > 0 {
			return result.Faults[0]
		}
	}
	return nil
}

// setUpRoster sets a roster with a day shift and a night shift, which leaves one night a week without an analyst. It
// then puts the demo's officer on duty for the current shift, and writes two example handover notes.
func setUpRoster(ctx context.Context, c *api.Client) error {
	// shift builds a shift from one rotation for each post. The posts are leader, officer, analyst and backup, in that
	// order. A rotation is a comma-separated list of the persons who take turns. An empty name leaves that turn
	// unstaffed.
	shift := func(name, start string, rotations ...string) duty.Shift {
		s := duty.Shift{Name: name, Start: start}
		for i, persons := range rotations {
			s.Assignments = append(s.Assignments, duty.Assignment{
				Post:    duty.Posts()[i],
				Persons: strings.Split(persons, ","),
			})
		}
		return s
	}
	return errors.Join(
		dispatchmod.SetRoster.Do(ctx, c,
			api.BodyOf(duty.Roster{
				From: time.Now().In(chinatime.Zone()).AddDate(0, 0, -14).Format(time.DateOnly),
				Shifts: []duty.Shift{
					shift("白班", "08:00", "罗文斌,许静", "陈志远,江晨", "方慧,韩雪", "郑凯"),
					shift("夜班", "20:00", "罗文斌,许静", "马骏,吴绍华", "苏晴,,苏晴,丁宁,苏晴,丁宁,丁宁", "郑凯"),
				},
			})),
		dispatchmod.SwapDuty.Do(ctx, c, api.BodyOf(duty.Swap{Start: time.Now(), Post: duty.Officer, Person: "陈志远"})),
		dispatchmod.WriteDutyNote.Do(ctx, c,
			api.BodyOf(dispatchmod.DutyLine{Kind: duty.KindHandover, Text: "档案馆尚未备案负责人，已催办一次"})),
		dispatchmod.WriteDutyNote.Do(ctx, c,
			api.BodyOf(dispatchmod.DutyLine{Kind: duty.KindHandover, Text: "明晚夜班缺一名分析员，请带班领导安排"})),
	)
}
