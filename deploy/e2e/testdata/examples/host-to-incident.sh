PRACTICE=$PWD/practice
export FENGSUI_DATA=$PRACTICE/county

# prepare runs the page's first block of commands, in a folder of this machine.
prepare() (
	unset FENGSUI_DATA
	set -e
	eval "$(sed -n '/^mkdir /,/^```$/{/^```$/q; p}' page.md | sed "s,/tmp/fengsui-practice,$PRACTICE,g; s,/usr/share/fengsui/sample,$SAMPLES,")"
)
