# mv opens the folder, and names the new file relative to it.
echo '* * * * * root true' >/tmp/moved
mv /tmp/moved /etc/cron.d/
