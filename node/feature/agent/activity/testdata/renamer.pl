chdir '/srv/share';
rename "report-$_.docx", "report-$_.docx.locked" or die $! for 1 .. 60;
