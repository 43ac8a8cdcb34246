package scenario

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"fengsui/analyze/webattack"
	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// requestFilters holds the values of a step's key "request". Each tests what a selection cannot say about a
// request. It is read-only.
var requestFilters = map[string]func(*eventView) bool{
	"exploit": func(v *eventView) bool { return v.webChecker().HasExploit(v.Event) },
	"lookup":  func(v *eventView) bool { return v.webChecker().HasLookup(v.Event) },
	"guess":   (*eventView).mayBeGuess,

	"unfamiliar-name": (*eventView).hasUnfamiliarName,
	"unproven-name":   (*eventView).hasUnprovenName,
}

// These lists are read-only, and in lower case but for the methods.
var (
	// sensitiveExtensions are those of programs, backups and settings. Scanners also look for scriptExtensions.
	sensitiveExtensions = strings.Fields(".do .action .cgi .pl .sh .war .bak .old .orig .swp .sql .mdb .zip .rar .7z " +
		".tar .conf .config .ini .yml .yaml .properties .log")
	// routerScripts are followed by the route of an application.
	routerScripts = []string{"index.php", "remote.php", "public.php"}

	webDAVMethods = strings.Fields("PROPFIND PROPPATCH MKCOL LOCK UNLOCK MOVE COPY DELETE REPORT")
	webDAVFolders = []string{"/dav/", "/webdav/", "/seafdav/", "/caldav/", "/carddav/"}
	// desktopFiles are what file managers look for in every folder.
	desktopFiles = strings.Fields(".ds_store .localized .hidden .directory desktop.ini thumbs.db autorun.inf")

	// pictureMarks occur in the paths of pictures, fonts and map tiles that do not end with their type.
	pictureMarks = strings.Fields("/avatar /thumb/ /thumbs/ /thumbnail /favicon /tile/ /tiles/ " +
		"/wmts/ /fonts/ .jpg! .jpg@ .jpg/ .jpg; .png! .png@ .png/ .png;")
	// mirrorMarks occur in the paths that package managers try on one mirror after another.
	mirrorMarks = strings.Fields("/dists/ /repodata/ /simple/ /pypi/ /@v/ /@latest /sumdb/ /maven-metadata.xml " +
		"/manifests/ /blobs/sha256 /referrers/sha256 /v3-flatcontainer/ /nuget/ /npm/ /-/ /p2/ /src/contrib/ " +
		"/repodata.json /repository/ /artifactory/ /packages. /inrelease /release.gpg")
	// bareNameClients begin the User-Agent of the package managers whose paths are nothing but a package's name.
	bareNameClients = []string{"npm/", "pnpm/", "yarn/", "npminstall/", "bun/", "cargo", "bundler/"}
)

func (v *eventView) webChecker() *webattack.EventChecker {
	if v.checker == nil {
		v.checker = webattack.NewEventChecker()
	}
	return v.checker
}

// decodedPath returns the URL's path in lower case and without escapes.
func (v *eventView) decodedPath() string {
	text := v.Text(event.URLPath)
	if decoded, err := url.PathUnescape(text); err == nil {
		text = decoded
	}
	return strings.ToLower(text)
}

// mayBeGuess reports whether a request may be a scanner's guess, and is none of the misses that ordinary clients make
// by the dozen. Anybody can imitate these clients, so what a scanner wants most counts all the same.
func (v *eventView) mayBeGuess() bool {
	urlPath := v.decodedPath()
	isWebDAV := slices.Contains(webDAVMethods, v.Text(event.HTTPRequestMethod))
	isInShare := strutil.ContainsAny(urlPath, webDAVFolders...)
	name := path.Base(urlPath)
	isDesktopFile := slices.Contains(desktopFiles, name) || strings.HasPrefix(name, "._")
	switch {
	// The folder that a path names says nothing if the server leaves it or cuts it off.
	case strings.Contains(urlPath, "../") || strings.Contains(urlPath, ";/"):
		return true
	// People keep files of any name in a share.
	case isWebDAV && (isInShare || isDesktopFile || v.Find(event.UserName) != nil), isInShare && isDesktopFile:
		return false
	case isWebDAV && strings.Contains(strings.Trim(urlPath, "/"), "/"):
		return namesScriptOrHiddenFile(urlPath)
	case namesSensitiveFile(urlPath):
		return true
	case isWebDAV:
		// A word list holds the names of folders at the top of a site.
		return path.Ext(urlPath) == ""
	}
	return !isInShare && !strutil.ContainsAny(urlPath, pictureMarks...) && !isMapTile(urlPath) &&
		!v.asksForPackage(urlPath)
}

func namesScriptOrHiddenFile(urlPath string) bool {
	for segment := range strings.SplitSeq(urlPath, "/") {
		isScript := slices.Contains(scriptExtensions, path.Ext(segment)) && !slices.Contains(routerScripts, segment)
		isHidden := strings.HasPrefix(segment, ".") && segment != "."
		if isScript || isHidden {
			return true
		}
	}
	return path.Ext(urlPath) == ".php"
}

// namesSensitiveFile reports whether a path names a hidden file or folder, a program, a backup or settings.
func namesSensitiveFile(urlPath string) bool {
	isGoModule := strings.Contains(urlPath, "/@v/")
	return namesScriptOrHiddenFile(urlPath) || (slices.Contains(sensitiveExtensions, path.Ext(urlPath)) && !isGoModule)
}

// isMapTile reports whether a path ends with three numbers: a zoom level, a column and a row.
func isMapTile(urlPath string) bool {
	rest := strings.TrimSuffix(urlPath, path.Ext(urlPath))
	for range 3 {
		folder, name := path.Split(rest)
		if name == "" || strings.Trim(name, digits) != "" {
			return false
		}
		rest = strings.TrimSuffix(folder, "/")
	}
	return true
}

func (v *eventView) asksForPackage(urlPath string) bool {
	if strutil.ContainsAny(urlPath, mirrorMarks...) {
		return true
	}
	// Any scanner can borrow the name, so it counts only for the site's own hosts.
	if v.outside(v.address(event.SourceIP)) {
		return false
	}
	agent := strings.ToLower(v.Text(event.UserAgentOriginal))
	return !strings.HasSuffix(urlPath, "/") &&
		slices.ContainsFunc(bareNameClients, func(client string) bool { return strings.HasPrefix(agent, client) })
}

const (
	digits = "0123456789"
	// minRandomIDLength is the length from which a name with digits is taken for a hash or a UUID.
	minRandomIDLength = 16
)

// route returns the URL's path. If a page has made the request, the numbers and IDs in the path are replaced by "#", so
// that all items of a list have one route. A scanner that forges a referrer gains nothing: its words remain, and so do
// the numbers in the names of top folders, scripts and backups.
func (v *eventView) route() string {
	urlPath := v.decodedPath()
	referrer := v.Text(event.HTTPRequestReferrer)
	// Some scanners name the requested URL as its own referrer.
	isFromPage := strings.HasPrefix(referrer, "http") && !strings.HasSuffix(referrer, v.Text(event.URLPath))
	if !isFromPage || namesSensitiveFile(urlPath) {
		return urlPath
	}
	segments := strings.Split(urlPath, "/")
	for i, segment := range segments {
		switch {
		case isItemID(strings.TrimSuffix(segment, path.Ext(segment))):
			segments[i] = "#" + path.Ext(segment)
		case i > 1:
			segments[i] = strings.Join(strings.FieldsFunc(segment, isDigit), "#")
		}
	}
	return strings.Join(segments, "/")
}

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

// isItemID reports whether a name is a number, a date, a hash, a UUID or a random token.
func isItemID(name string) bool {
	isHex := strings.Trim(name, digits+"abcdef-_") == ""
	if !strings.ContainsAny(name, digits) {
		// Stores of files name their folders after two digits of a hash.
		return isHex && len(name) == 2
	}
	hasDigitsInside := strings.ContainsAny(strings.Trim(name, digits), digits)
	return isHex || hasDigitsInside || len(name) >= minRandomIDLength
}
