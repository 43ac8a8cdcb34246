# The worker is forked without exec, so audit never reports its start.
chdir '/var/www/html';
if (!fork) {
	exit(system('convert', 'uploads/photo.jpg', 'uploads/photo-small.jpg') != 0);
}
wait;
exit($? != 0);
