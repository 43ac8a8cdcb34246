package datasec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
	"unicode"

	"fengsui/analyze/apiwatch"
	"fengsui/capture/logs"
	"fengsui/capture/logs/sqltable"
	"fengsui/node/feature/datasec/database"
	"fengsui/node/storage/docstore"
)

// Kinds of sources other than databases.
const (
	SMB    = "smb"
	Folder = "folder"
	API    = "api"
)

// defaultPorts holds the default port of each kind of network source. It is read-only.
var defaultPorts = map[string]string{
	sqltable.PostgreSQL: "5432",
	sqltable.MySQL:      "3306",
	sqltable.SQLServer:  "1433",
	database.Oracle:     "1521",
	SMB:                 "445",
}

// Source is a database, share, folder or API that holds data. Its ID is the name that a user gave it.
type Source struct {
	docstore.Head
	Kind string `json:"kind" enum:"postgresql,mysql,sqlserver,oracle,smb,folder,api"`
	// Address is host:port, or the path of a folder. For an API it may also be a network.
	Address string `json:"address" format:"host" maxLength:"255" doc:"host and port; of a folder its path; of an API also a network"`
	// Database is the database name, the Oracle service name, or an SMB share with an optional folder.
	Database string `json:"database,omitempty" maxLength:"255" doc:"or Oracle's service, or the share with a folder in it"`
	User     string `json:"user,omitempty" maxLength:"128"`
	// Password is never returned. If an update leaves it empty, the stored one is kept.
	Password string `json:"password,omitempty" maxLength:"256" doc:"never shown again; none keeps the one there is"`
	// TLS requires a server certificate that this machine trusts.
	TLS bool `json:"tls,omitempty" doc:"the database has a certificate that this machine believes"`
	// ScanIntervalDays is the interval between scans. The default is 7.
	ScanIntervalDays int `json:"days,omitempty" format:"days" minimum:"0" maximum:"366" doc:"between two searches; 7 without it"`
	// MaxGrade is the highest sensitivity grade that the source may hold without raising an alert; 0 means no limit.
	// Grades run from 1 (public) to 4 (highly sensitive).
	MaxGrade int `json:"ceiling,omitempty" minimum:"0" maximum:"4" doc:"the highest grade that may lie here: more raises an alert"`
	// Exclude holds glob patterns of the tables, files and paths that are not scanned.
	Exclude []string `json:"exclude,omitempty" maxItems:"100" doc:"tables, files and paths that are left alone, with * and ?"`
}

// normalize validates the source and converts its values to their stored form. mounts lists the mount points below
// which a folder may lie.
func (s *Source) normalize(mounts []string) error {
	s.Address = strings.TrimSpace(s.Address)
	const defaultScanIntervalDays = 7
	s.ScanIntervalDays = cmp.Or(s.ScanIntervalDays, defaultScanIntervalDays)
	isForbidden := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '_' }
	if s.ID == "" || len(s.ID) > 64 || strings.ContainsFunc(s.ID, isForbidden) {
		return errors.New("a source's name is letters, digits, - and _, in up to 64 bytes")
	}
	for _, pattern := range s.Exclude {
		if _, err := path.Match(pattern, ""); err != nil || len(pattern) > 255 || strings.Trim(pattern, "*?./") == "" {
			return fmt.Errorf("%.60q is not a valid pattern, or it excludes everything", pattern)
		}
	}
	switch port := defaultPorts[s.Kind]; {
	case s.Kind == API:
		_, err := apiwatch.ParseTarget(s.ID, s.Address)
		return err
	case s.Kind == Folder:
		_, _, err := s.splitMount(mounts)
		return err
	case port == "":
		return fmt.Errorf("%.40q is not a valid source kind", s.Kind)
	// A MySQL source may omit the database, and then covers all databases of the server.
	case s.Database == "" && s.Kind != sqltable.MySQL:
		return errors.New("name the database or share")
	case s.host() == "":
		// The address has no port, so add the default one.
		s.Address = net.JoinHostPort(s.Address, port)
	}
	// CheckReach returns a problem text if the address is not a valid host and port. The other checks are needed
	// because drivers would interpret some addresses as a list of hosts or a socket path, and then connect to a target
	// that was not authorised.
	if logs.CheckReach(s.Address) != "" || s.host() == "" || strings.ContainsAny(s.Address, `,/\@()% `) {
		return fmt.Errorf("%.80q is not an address: write host or host:port", s.Address)
	}
	return nil
}

func (s *Source) host() string {
	host, _, _ := net.SplitHostPort(s.Address) // "" if there is none
	return host
}

// splitMount splits a folder's path into one of the allowed mount points and the rest. Folders elsewhere are refused,
// so that a user who may configure sources cannot scan the node's own files.
func (s *Source) splitMount(mounts []string) (mount, dir string, err error) {
	for _, mount := range mounts {
		if dir, ok := strings.CutPrefix(path.Clean(s.Address), mount+"/"); ok {
			return mount, dir, nil
		}
	}
	return "", "", fmt.Errorf("a folder must be mounted below %s", strings.Join(mounts, " or "))
}

// excludes reports whether an exclusion pattern matches a name, its last element, or a folder above it.
func (s *Source) excludes(name string) bool {
	for ; name != "." && name != "/"; name = path.Dir(name) {
		for _, pattern := range s.Exclude {
			matchesPath, _ := path.Match(pattern, name) // normalize has validated the pattern
			if matchesBase, _ := path.Match(pattern, path.Base(name)); matchesPath || matchesBase {
				return true
			}
		}
	}
	return false
}

// Sources lists this site's sources, without their passwords.
func (c *Catalog) Sources() ([]Source, error) {
	all, err := c.sources.All()
	list := make([]Source, len(all))
	for i, id := range slices.Sorted(maps.Keys(all)) {
		list[i] = *all[id]
		list[i].Password = ""
	}
	return list, err
}

// Save adds a source or, if s.Version is set, updates that version of an existing source. The source is scanned as soon
// as a scan permit, the owner's authorisation, allows it.
func (c *Catalog) Save(ctx context.Context, s Source) error {
	if err := s.normalize(c.cfg.Mounts); err != nil {
		return docstore.Invalidf("%v", err)
	}
	switch old, err := c.sources.Get(s.ID); {
	// This is a new source, so it is stored as given.
	case errors.Is(err, docstore.ErrUnknown):
	case err != nil:
		return err
	case s.Version == 0 || old.Kind != s.Kind:
		return docstore.Invalidf("there is a source %s already, of kind %s: choose another name", s.ID, old.Kind)
	// A new password was given, or there is no stored one to carry over. Store the source as given.
	case s.Password != "" || old.Password == "":
	// The stored password would be carried over. Refuse that if it would go to another address or user, or without TLS.
	case old.Address != s.Address, old.User != s.User, old.TLS && !s.TLS:
		return docstore.Invalidf(
			"give the password again: the saved one is not sent to another address or user, or without TLS")
	default:
		s.Password = old.Password
	}
	return c.cfg.Docs.Commit(ctx, "data source "+s.ID, "saved: "+s.Kind+" "+s.Address, c.sources.Put(&s))
}

// StartScan starts a scan of the named source, or returns the reason why it may not be scanned.
func (c *Catalog) StartScan(ctx context.Context, name string) error {
	s, err := c.sources.Get(name)
	if err != nil {
		return err
	}
	if s.Kind == API {
		return docstore.Invalidf("an API is never scanned: its endpoints are learnt from traffic")
	}
	if _, err := c.checkAuthorised(s); err != nil {
		return err
	}
	// Storing the source again gives it a new version, which makes the leader scan it.
	return c.cfg.Docs.Commit(ctx, "data source "+name, "search asked for", c.sources.Put(s))
}

// Remove deletes a source and the data assets that were found in it. Users' corrections of their classification are
// kept for a later source of the same name.
func (c *Catalog) Remove(ctx context.Context, name string) error {
	s, err := c.sources.Get(name)
	if err != nil {
		return err
	}
	return c.cfg.Docs.Commit(ctx, "data source "+name, "removed", c.sources.Remove(s))
}
