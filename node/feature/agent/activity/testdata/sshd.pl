# Like sshd, this forks for a login, and the child opens a session and forks the user's shell.
if (!fork) {
	open(my $session, '>', '/proc/self/loginuid') or die $!;
	print $session 1000;
	close $session or die $!;
	if (!fork) {
		($(, $)) = (1000, '1000 1000');
		($<, $>) = (1000, 1000);
		chdir '/home/admin';
		open(STDIN, '<', '/testdata/login.sh') or die $!;
		exec {'/bin/bash'} '-bash';
	}
	wait;
	exit($? != 0);
}
wait;
exit($? != 0);
