package directory

import (
	"reflect"
	"slices"
	"time"

	"fengsui/node/storage/docstore"
)

// Unit is an organisation, or an office within one. Entries refer to units and persons by ID.
type Unit struct {
	docstore.Head
	Name string `json:"name"`
	// Parent is the ID of the unit to which this office belongs.
	Parent string `json:"parent,omitempty" doc:"the unit of which it is an office"`
	// Roles lists the unit's roles in the site's emergency plan, by their English names. Every person in the unit holds
	// these roles.
	Roles []string `json:"roles,omitempty" doc:"what it is in the plan, by the English names; all its people act in these"`
	// Networks lists the address ranges that belong to the unit.
	Networks []string `json:"networks,omitempty" doc:"addresses that are its own"`
	// Group names a group of user accounts. Its members count as people of this unit.
	Group string `json:"group,omitempty" doc:"a group of accounts whose members belong to it"`
}

// Person is a contact, with or without an account.
type Person struct {
	docstore.Head
	Name  string `json:"name"`
	Unit  string `json:"unit,omitempty"`
	Title string `json:"title,omitempty"`
	Phone string `json:"phone,omitempty"`
	Mail  string `json:"mail,omitempty"`
	// Language is the language of the messages sent to the person. The default is Chinese.
	Language string `json:"language,omitempty" enum:",zh,en" doc:"of messages; Chinese without it"`
	// Account is the name with which the person logs in to this platform.
	Account string `json:"account,omitempty" doc:"the name with which the person logs in"`
	// Logins lists the person's accounts in business systems, each in the form system:account.
	Logins []string `json:"logins,omitempty" doc:"in business systems, each as system:account"`
	// Roles lists the roles in the emergency plan that the person holds directly, not through the unit.
	Roles []string `json:"roles,omitempty" doc:"of the plan, held in person"`
	// FiledRole is the role under which the person is officially registered (备案) with the sites above. A person without
	// a FiledRole is not made known to them.
	FiledRole string `json:"filed,omitempty" enum:",leader,responder" doc:"as what the person is filed with the sites above (备案); others stay unknown there"`
	// Deputy is the ID of the person who is called if this one does not answer, and who acts during an absence.
	Deputy string `json:"deputy,omitempty" doc:"is called when the person does not answer, and acts while the person is away"`
	// AwayUntil is the time at which an absent person returns.
	AwayUntil time.Time `json:"back,omitzero" format:"future-time" doc:"away until then"`
}

// Values of Person.FiledRole: the role in which a person is registered with the sites above.
const (
	FiledLeader    = "leader"
	FiledResponder = "responder"
)

// Asset is a machine or a system. Only Name and IP are required. The standard T/DSAG 003-2025 §6.7.5 asks for six
// attributes: Name, Type, IP, System, Place and Owner.
type Asset struct {
	docstore.Head
	Name   string `json:"name"`
	Type   string `json:"type" required:"false"`
	IP     string `json:"ip" format:"host"`
	System string `json:"system" required:"false" doc:"the business system"`
	// Place is the location where the asset is deployed.
	Place string `json:"place" required:"false"`
	// Owner is the person responsible for the asset.
	Owner      string `json:"owner" required:"false" doc:"who answers for it"`
	Unit       string `json:"unit,omitempty"`
	Importance string `json:"importance,omitempty" enum:",general,important,especially_important"`
	CII        bool   `json:"cii,omitempty" doc:"critical information infrastructure"`
	// Data lists the kinds of protected data that the asset holds.
	Data []string `json:"data,omitempty" enum:"state_secret,sensitive,key_data" doc:"what it holds"`
	Tags []string `json:"tags,omitempty"`
}

// Grades of importance (LD/T 04-2022 §8.1.2).
const (
	General             = "general"
	Important           = "important"
	EspeciallyImportant = "especially_important"
)

// assetReviewInterval is how long an asset's entry is considered up to date.
const assetReviewInterval = 31 * 24 * time.Hour

// IsOverdue reports whether the entry has not been changed or reviewed for a month.
func (a *Asset) IsOverdue(now time.Time) bool { return now.Sub(a.Changed) > assetReviewInterval }

// optionalAttributes returns the four of the six standard attributes that may be empty.
func (a *Asset) optionalAttributes() []*string {
	return []*string{&a.Type, &a.System, &a.Place, &a.Owner}
}

// IsComplete reports whether the asset has all six standard attributes.
func (a *Asset) IsComplete() bool {
	return !slices.ContainsFunc(a.optionalAttributes(), func(s *string) bool { return *s == "" })
}

// Entry is a unit, a person or an asset.
type Entry interface {
	docstore.Document
	// columns lists the entry's fields, for import, export and validation. Each column has an English name, a Chinese
	// heading, a pointer to the field, and the format of its values. The arguments of the format oneOf are pairs of a
	// stored value and its Chinese label.
	columns() []column
	// keys returns the values that must be unique among entries. When a table is imported, a row without an ID is
	// matched to an existing entry by the first key.
	keys() []uniqueKey
}

// uniqueKey is a value that no two entries may have in the named column. An empty value is ignored.
type uniqueKey struct{ column, value string }

func (u *Unit) keys() []uniqueKey  { return []uniqueKey{{"name", u.Name}, {"group", u.Group}} }
func (a *Asset) keys() []uniqueKey { return []uniqueKey{{"ip", a.IP}} }
func (p *Person) keys() []uniqueKey {
	keys := []uniqueKey{{"name", p.Name + " " + p.Unit}, {"account", p.Account}}
	for _, name := range p.Logins {
		keys = append(keys, uniqueKey{"logins", name})
	}
	return keys
}

func (u *Unit) columns() []column {
	return []column{
		{"name", "名称", &u.Name, fullName},
		{"parent", "上级单位", &u.Parent, unitName},
		{"roles", "预案角色", &u.Roles, roleName},
		{"networks", "网段", &u.Networks, network},
		{"group", "账号组", &u.Group, freeText},
	}
}

func (p *Person) columns() []column {
	return []column{
		{"name", "姓名", &p.Name, fullName},
		{"unit", "单位", &p.Unit, unitName},
		{"title", "职务", &p.Title, freeText},
		{"phone", "电话", &p.Phone, phone},
		{"mail", "邮箱", &p.Mail, mailbox},
		{"language", "语言", &p.Language, oneOf("zh", "中文", "en", "英文")},
		{"account", "账号", &p.Account, accountName},
		{"roles", "预案角色", &p.Roles, roleName},
		{"filed", "备案为", &p.FiledRole, oneOf(FiledLeader, "负责人", FiledResponder, "联络员")},
		{"deputy", "代理人", &p.Deputy, personName},
		{"logins", "业务账号", &p.Logins, login},
	}
}

func (a *Asset) columns() []column {
	return []column{
		{"name", "名称", &a.Name, required},
		{"type", "类型", &a.Type, freeText},
		{"ip", "IP地址", &a.IP, address},
		{"system", "业务系统", &a.System, freeText},
		{"place", "部署位置", &a.Place, freeText},
		// The owner is normalized like any person's name. Unlike the format fullName, this one allows an empty value.
		{"owner", "责任人", &a.Owner, format{normalize: fullName.normalize}},
		{"unit", "单位", &a.Unit, unitName},
		{"importance", "重要性", &a.Importance, oneOf(General, "一般", Important, "重要", EspeciallyImportant, "特别重要")},
		{"cii", "关键信息基础设施", &a.CII, oneOf(yes, "是", no, "否")},
		{"data", "数据标记", &a.Data, oneOf("state_secret", "国家秘密", "sensitive", "重要敏感信息", "key_data", "关键数据")},
		{"tags", "标签", &a.Tags, freeText},
	}
}

// nameOf returns an entry's name, which is always its first column.
func nameOf(e Entry) string { return e.columns()[0].values()[0] }

// sameKindRef returns the field in which an entry refers to another of its own kind, or nil for an asset.
func sameKindRef(e Entry) *string {
	switch e := e.(type) {
	case *Unit:
		return &e.Parent
	case *Person:
		return &e.Deputy
	}
	return nil
}

// unitRef returns the field that holds the unit to which an entry belongs, or nil for a unit.
func unitRef(e Entry) *string {
	switch e := e.(type) {
	case *Person:
		return &e.Unit
	case *Asset:
		return &e.Unit
	}
	return nil
}

// cloneEntry returns a shallow copy of e.
func cloneEntry(e Entry) Entry {
	original := reflect.ValueOf(e).Elem()
	clone := reflect.New(original.Type())
	clone.Elem().Set(original)
	return clone.Interface().(Entry)
}
