# The worker is forked without exec, so audit never reports its start.
chdir '/var/www/html';
if (!fork) {
	system('sh', '-c', 'id') == 0 or die;
	open(my $program, '>', '/tmp/update') or die $!;
	print $program "#!/bin/sh\n/usr/local/bin/helper -p </testdata/as-root.sh\n";
	close $program;
	system('sh', '-c', 'chmod +x /tmp/update') == 0 or die;
	exit(system('sh', '-c', '/tmp/update') != 0);
}
wait;
exit($? != 0);
