package websites

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// tomcat is an installation whose settings are being read.
type tomcat struct {
	base         string
	applications string // the folder of the latest host
	variables    variables
}

// readTomcat reads an installation of Tomcat or TongWeb, which has the same layout.
func (f *finder) readTomcat(base string, properties variables) {
	if !f.Files.IsAbs(base) || !f.isFolder(base) || !f.markNew("tomcat", f.resolve(base)) {
		return
	}
	conf := f.Files.Join(base, "conf")
	if packaged := "/etc/" + f.Files.Base(base); !f.exists(conf) && strings.HasPrefix(base, "/var/lib/") {
		conf = packaged // a copy may lack the link
	}
	v := f.readTomcatVariables(base, conf)
	maps.Copy(v, properties)
	for _, name := range []string{"CATALINA_OPTS", "JAVA_OPTS"} {
		f.addJavaAgents(f.Files.Join(base, "bin", "setenv.sh"), base, v[name])
	}
	t := &tomcat{base: base, applications: f.Files.Join(base, "webapps"), variables: v}
	for _, pattern := range []string{"server.xml", "tongweb.xml", "context.xml", "*/*/*.xml"} {
		for _, file := range f.glob(f.Files.Join(conf, pattern)) {
			f.readTomcatFile(t, file)
		}
	}
	f.readServlets(f.Files.Join(conf, "web.xml"))
	f.readServlets(f.Files.Join(conf, "default-web.xml"))
	for _, loader := range []string{"common.loader", "server.loader", "shared.loader"} {
		for entry := range strings.SplitSeq(v[loader], ",") {
			entry = strings.Trim(entry, `" `)
			if strings.HasSuffix(entry, ".jar") { // a loader may name folders that hold nothing
				f.addModule(f.Files.Join(conf, "catalina.properties"), "", f.locate(base, entry))
			}
		}
	}
	for _, name := range []string{"webapps", "autodeploy", "deployment", "applications"} {
		f.addSites(f.Files.Join(base, name), base)
	}
	f.addLogFolder(f.Files.Join(base, "logs"), 1)
}

func (f *finder) readTomcatVariables(base, conf string) variables {
	v := variables{}
	for _, name := range []string{"catalina.base", "catalina.home", "tongweb.base", "tongweb.home", "tongweb.root"} {
		v[name] = base
	}
	f.readAssignments(f.Files.Join(conf, "catalina.properties"), v)
	f.readAssignments(f.Files.Join(base, "bin", "setenv.sh"), v)
	return v
}

func (f *finder) isTomcat(base string) bool {
	for _, name := range []string{"conf/server.xml", "conf/tongweb.xml", "webapps"} {
		if f.exists(f.Files.Join(base, name)) {
			return true
		}
	}
	return false
}

func (f *finder) readTomcatFile(t *tomcat, file string) {
	if !f.markNew("tomcat file", f.resolve(file)) {
		return
	}
	f.readElements(file, func(name string, attributes map[string]string) {
		value := func(name string) string { return t.variables.expand(attributes[name]) }
		switch {
		case name == "host":
			t.applications = f.locate(t.base, cmp.Or(value("appbase"), value("app-base"), "webapps"))
			f.addSetting(siteRoot, file, t.applications)
			f.addSites(f.locate(t.base, value("legacyappbase")), file)
			for _, context := range f.glob(f.locate(f.locate(t.base, value("xmlbase")), "*.xml")) {
				f.readTomcatFile(t, context)
			}
		case name == "context":
			if folder := f.locate(t.applications, value("docbase")); folder != "" {
				f.addSetting(siteRoot, file, folder, folder+".war")
			}
			f.addTomcatAliases(file, value("aliases"))
		case strings.HasSuffix(name, "resources"):
			f.addSetting(siteAlias, file, f.locate(t.base, value("base")))
			f.addTomcatAliases(file, value("extraresourcepaths"))
		case name == "web-app" || name == "application":
			f.addSetting(siteRoot, file, f.locate(t.base, value("location")), f.locate(t.base, value("original-location")))
		case name == "valve" && strings.Contains(value("classname"), "AccessLog"):
			folder := f.locate(t.base, cmp.Or(value("directory"), "logs"))
			f.addSetting(accessLog, file, f.Files.Join(folder, cmp.Or(value("prefix"), "access_log")+"*"))
		case value("accesslog-dir") != "":
			f.addLogFolder(f.locate(t.base, value("accesslog-dir")), 1)
		}
	})
}

// addTomcatAliases takes a list such as "/a=/folder,/b=/other", as Tomcat 7 has it.
func (f *finder) addTomcatAliases(file, list string) {
	for alias := range strings.SplitSeq(list, ",") {
		_, folder, _ := strings.Cut(alias, "=")
		f.addSetting(siteAlias, file, f.locate("", strings.TrimSpace(folder)))
	}
}

// readServlets follows the mappings in a web.xml that make files run as JSP or CGI.
func (f *finder) readServlets(file string) {
	runners := []string{"jsp", "cgi"}
	mappings := map[string][]string{}
	var servlet string
	var patterns []string
	f.readContents(file, func(name, text string) {
		switch name {
		case "servlet-name":
			servlet = text
		case "servlet-class":
			if strings.HasSuffix(text, ".JspServlet") || strings.HasSuffix(text, ".CGIServlet") {
				runners = append(runners, servlet)
			}
		case "jsp-file", "include-prelude", "include-coda":
			f.addRunPattern(convertWildcards(text) + "$")
		case "url-pattern":
			patterns = append(patterns, text)
		case "jsp-property-group":
			mappings["jsp"] = append(mappings["jsp"], patterns...)
			patterns = nil
		case "servlet-mapping":
			mappings[servlet] = append(mappings[servlet], patterns...)
			patterns = nil
		case "filter-mapping", "web-resource-collection":
			patterns = nil
		}
	})
	slices.Sort(runners)
	for _, runner := range slices.Compact(runners) {
		for _, pattern := range mappings[runner] {
			f.addRunPattern(convertWildcards(pattern) + "$")
		}
	}
}
