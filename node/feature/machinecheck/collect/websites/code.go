package websites

import (
	"context"
	"errors"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

const (
	// maxRunPatterns limits the patterns with which each file's name is compared. Beyond it, any file may run.
	maxRunPatterns = 200
	anyName        = "^"
)

var (
	errNoFile = errors.New("it makes PHP run code that is not a plain file")
	javaAgent = lazyregexp.New(`-(?:javaagent|agentpath):([^\s="']+)`)
	// stockModule matches the places where servers keep their own modules, which a partial copy seldom has.
	stockModule = lazyregexp.New(`(?i)^/(usr/)?lib|/(modules|libexec|extensions|ext|lib|windows)/`)
)

// Code holds what settings make a server run, besides the scripts that have usual names.
type Code struct {
	// RunPatterns match the paths, with slashes, of the files in websites that are run rather than sent.
	RunPatterns []*regexp.Regexp
	Scripts     []Place // are run wherever they lie, and whatever they are called
	Modules     []Place // are loaded into the server
	Commands    []Command
	// FolderSettings are further names of the files that hold the settings of one folder.
	FolderSettings []string
}

// Command is a command that a server starts, such as the receiver of its log.
type Command struct{ Text, Origin string }

// IsFolderSettings reports whether a file of this name holds the settings of its folder.
func (c Code) IsFolderSettings(name string) bool {
	usual := []string{".htaccess", ".user.ini", "web.config", "web-inf", "meta-inf"}
	return slices.Contains(usual, strings.ToLower(name)) || slices.Contains(c.FolderSettings, name)
}

// ReadFolderSettings returns what the settings of one folder add. Its patterns hold at and below that folder.
func ReadFolderSettings(ctx context.Context, m Machine, file string) Result {
	f := newFinder(ctx, m)
	folder := f.Files.Dir(file)
	switch strings.ToLower(f.Files.Base(file)) {
	case "web.config":
		if f.Files.IsWindows() {
			f.readElements(file, func(name string, attributes map[string]string) { f.addIISCode(file, name, attributes) })
		}
	case "web-inf":
		f.readServlets(f.Files.Join(file, "web.xml"))
	case "meta-inf":
		f.isGuessing = true                      // Tomcat ignores the docBase that many applications bring along
		base := f.Files.Dir(f.Files.Dir(folder)) // as for webapps/NAME
		t := &tomcat{base: base, applications: folder, variables: f.readTomcatVariables(base, f.Files.Join(base, "conf"))}
		f.readTomcatFile(t, f.Files.Join(file, "context.xml"))
	default: // a name that the server's settings have chosen does not tell the syntax
		r := apacheReader{finder: f, root: folder, scriptFolder: folder, variables: variables{}, macros: map[string][][]string{}}
		r.readFiles(file)
		f.applyPHPText(file, f.readText(file), folder)
		if len(f.RunPatterns) > 0 { // rewriting may give any file the name that runs
			f.addRunPattern(anyName)
		}
	}
	return f.finish()
}

// addRunPattern takes a regular expression. One that only the server understands stands for any name.
func (f *finder) addRunPattern(expression string) {
	if len(f.RunPatterns) >= maxRunPatterns || len(expression) > maxPathBytes {
		expression = anyName
	}
	if !f.markNew("run", expression) {
		return
	}
	pattern, err := regexp.Compile("(?i)" + expression)
	if err != nil {
		f.addRunPattern(anyName)
		return
	}
	f.RunPatterns = append(f.RunPatterns, pattern)
}

// runFolder makes every file run that lies below the known part of a path.
func (f *finder) runFolder(pattern string) {
	if folder, _, _ := strings.Cut(pattern, "*"); folder != "" {
		f.addRunPattern("^" + regexp.QuoteMeta(f.Files.ToSlashes(f.resolve(folder))))
	}
}

// alias is a folder that is served under an address which its path does not show.
type alias struct{ address, folder string }

func (f *finder) addAlias(address, folder string) {
	if f.checkLimit(len(f.aliases), maxPlaces) {
		f.aliases = append(f.aliases, alias{address, folder})
	}
}

// runAliases makes the folders run whose addresses a pattern covers as a whole.
func (f *finder) runAliases() {
	patterns := f.RunPatterns
	for _, a := range f.aliases {
		address := strings.Trim(a.address, "^$") + "/"
		if slices.ContainsFunc(patterns, func(pattern *regexp.Regexp) bool { return pattern.MatchString(address) }) {
			f.runFolder(a.folder)
		}
	}
}

// addRunExtensions also covers names such as a.x.jpg, which Apache runs for the extension x.
func (f *finder) addRunExtensions(extensions []string) {
	for _, extension := range extensions {
		f.addRunPattern(`\.` + regexp.QuoteMeta(strings.TrimPrefix(extension, ".")) + `(\.[^/]*)?$`)
	}
}

// convertWildcards returns the expression for a name or a path that has wildcards.
func convertWildcards(pattern string) string {
	return strings.NewReplacer(`\*`, ".*", `\?`, ".", `\[`, "[", `\]`, "]").Replace(regexp.QuoteMeta(pattern))
}

// unanchor lets an expression for a name or an address match after any folder of a path.
func unanchor(expression string) string {
	var result strings.Builder
	for i := range len(expression) {
		isAnchor := expression[i] == '^' && (i == 0 || strings.Contains("(|:)", expression[i-1:i]))
		if isAnchor {
			result.WriteString("/?")
		} else {
			result.WriteByte(expression[i])
		}
	}
	return result.String()
}

// addScript adds a file that a server runs. Each pattern is a possible meaning of the setting.
func (f *finder) addScript(origin string, patterns ...string) {
	f.addSetting(serverScript, origin, patterns...)
}

// addFiles reports whether anything matches the pattern.
func (f *finder) addFiles(list *[]Place, kind, pattern, origin string) bool {
	paths := f.glob(pattern)
	for _, path := range paths {
		if f.checkLimit(len(*list), maxPlaces) && f.markNew(kind, path) {
			*list = append(*list, Place{path, origin})
		}
	}
	return len(paths) > 0
}

// addModule adds the files for which a setting may stand. An absent one is added too, because rules check its path.
func (f *finder) addModule(origin string, patterns ...string) {
	isFound := false
	for _, pattern := range patterns {
		isFound = f.addFiles(&f.Modules, "module", pattern, origin) || isFound
	}
	if isFound || len(patterns) == 0 || patterns[0] == "" {
		return
	}
	name := patterns[0]
	switch {
	case strings.HasPrefix(name, "*"):
		f.addProblem(Problem{Path: origin + ": " + name, Err: ErrVariable})
	case !stockModule.MatchString(f.Files.ToSlashes(name)):
		f.addProblem(Problem{Path: name, Err: fs.ErrNotExist})
	}
	if !strings.Contains(name, "*") && f.checkLimit(len(f.Modules), maxPlaces) && f.markNew("module", name) {
		f.Modules = append(f.Modules, Place{name, origin})
	}
}

// addJavaAgents adds the agents among the options of Java, which can rewrite any class of a server. A start script may name
// one that is optional.
func (f *finder) addJavaAgents(origin, folder, options string) {
	wasGuessing := f.isGuessing
	f.isGuessing = true
	for _, match := range javaAgent.FindAllStringSubmatch(options, -1) {
		f.addModule(origin, f.locate(folder, match[1]))
	}
	f.isGuessing = wasGuessing
}

func (f *finder) addCommand(origin, text string) {
	if text != "" && f.checkLimit(len(f.Commands), maxPlaces) && f.markNew("command", text) {
		f.Commands = append(f.Commands, Command{text, origin})
	}
}

func (f *finder) addFolderSettings(names ...string) {
	for _, name := range names {
		if f.markNew("folder settings", name) && f.checkLimit(len(f.FolderSettings), maxWords) {
			f.FolderSettings = append(f.FolderSettings, name)
		}
	}
}
