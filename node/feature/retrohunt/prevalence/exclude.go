package prevalence

import (
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/threat"
	"fengsui/analyze/program"
	"fengsui/analyze/scenario"
	"fengsui/internal/lazyregexp"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
)

const minDistinctiveRunes = 4

// searchedKinds lists the kinds that can identify an intruder, the most telling first. It is read-only.
var searchedKinds = []fact.Kind{
	fact.Address, fact.Digest, fact.Domain, past.DomainWithSubdomains, fact.URL, fact.Document, fact.Service, fact.Task, fact.File,
}

var (
	// usualJobName matches the names that administrators give to their own tasks and services.
	usualJobName = lazyregexp.New(`(?i)^(?:update[rs]?|backup|test|task|cleanup|sync|reboot|shutdown|logrotate)\d?$`)
	// usualFile matches the normalized paths that intruders overwrite or imitate, and that clean hosts write too.
	usualFile = lazyregexp.New(`/(?:index|default|login|config|wp-config|main|test|setup|install)\.\w+$|/\.htaccess$|/web\.config$|` +
		`^etc/(?:[^./][^/]*|(?:ssh|pam\.d|selinux|security|sysconfig)/[^./][^/]*)$`)
	// defaultName matches the names that office programs and mail programs give to files.
	defaultName = lazyregexp.New(`(?i)^(?:新建.*|new .*|(?:doc|document|book|normal|untitled|attachment|文档|文字文稿|工作簿|附件)[ (\d)]*)$`)
)

// isSearchable reports whether a fact can give leads.
func isSearchable(key fact.Key) bool {
	return slices.Contains(searchedKinds, key.Kind) && past.IsSearchable(key)
}

// Protection reports whether an address, a name or a digest belongs to a site, or is known to be harmless.
type Protection func(value string) bool

// findExclusion returns why a fact cannot identify an intruder however few hosts have it, or "".
func (isProtected Protection) findExclusion(f fact.Fact) fact.Exclusion {
	var isShared, isOrdinary bool
	switch f.Kind {
	case fact.Address:
		isNameOrTimeServer := f.Role == "" && (f.Detail == "53" || f.Detail == "123")
		isShared = isNameOrTimeServer || isProtected.isSharedServer(f.Value)
	case fact.Domain, past.DomainWithSubdomains:
		isShared = isProtected.isSharedServer(f.Value)
	case fact.URL:
		host, _ := past.SplitURL(f.Value)
		isShared = isProtected.isSharedServer(host)
	case fact.Digest:
		isOrdinary = new(guard.Guard).Check(threat.Observable{Value: f.Value}) != "" || isProtected(f.Value)
	case fact.File:
		isOrdinary = fact.BaseName(f.Value) == f.Value || usualFile.MatchString(fact.NormalizePath(f.Value)) ||
			f.Role == fact.Started && program.FolderOf(f.Value).IsProtected()
	case fact.Document, fact.Service, fact.Task:
		stem := fact.BaseName(f.Value)
		if dot := strings.LastIndexByte(stem, '.'); dot > 0 {
			stem = stem[:dot]
		}
		isOrdinary = utf8.RuneCountInString(stem) < minDistinctiveRunes || defaultName.MatchString(stem) || usualJobName.MatchString(stem)
	default:
	}
	switch {
	case isShared || f.IsInside || f.IsPublic:
		return fact.SharedService
	case isOrdinary:
		return fact.OrdinaryName
	}
	return ""
}

func (isProtected Protection) isSharedServer(host string) bool {
	observable, isValid := threat.ParseObservable("", host)
	return !isValid || new(guard.Guard).Check(observable) != "" || scenario.IsVendorService(host) || isProtected(host)
}
