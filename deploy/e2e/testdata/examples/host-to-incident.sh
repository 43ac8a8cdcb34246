PRACTICE=$PWD/practice
export FENGSUI_DATA=$PRACTICE/county

# prepare runs the page's first block of commands, in a folder of this machine.
prepare() (
	unset FENGSUI_DATA
	set -e
	eval "$(sed -n '/^mkdir /,/^```$/{/^```$/q; p}' page.md | sed "s,/tmp/fengsui-practice,$PRACTICE,g; s,/usr/share/fengsui/sample,$SAMPLES,")"
	# The test ends by stopping the nodes that have a pid file, and a node's lock holds its process ID.
	ln -s "$PRACTICE/city/lock" "$ROOT/city.pid"
	ln -s "$PRACTICE/county/lock" "$ROOT/county.pid"
)
