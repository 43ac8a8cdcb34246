#!/bin/bash
# Records ordinary use of Debian's WordPress and MediaWiki: record.sh WEBSCORE POSTS OUT
# The packages are unpacked into $CMS, not installed, and everything listens on loopback. Chromium does the typing (use-cms.mjs).
set -eu
here=$(dirname "$(realpath "$0")") webscore=$(realpath "$1") posts=$(realpath "$2") out=$(realpath -m "$3")
cms=${CMS:?a directory for the unpacked packages} root=$CMS/root port=${PORT:-18470}
if [ ! -d "$root" ]; then
	mkdir -p "$cms/debs"
	php=$(apt-cache depends php-cli | sed -n 's/.*Depends: \(php[0-9.]*\)-cli/\1/p')
	(cd "$cms/debs" && apt-get download mariadb-{server,server-core,client-core} libaio1 liburing2 libmariadb3 "$php"-{common,opcache,cli,intl,mysql,sqlite3,mbstring,xml,gd} \
		mediawiki mediawiki-classes php-getid3 wordpress wordpress-theme-twentytwentyone libjs-{prototype,scriptaculous,cropper})
	for deb in "$cms"/debs/*.deb; do dpkg -x "$deb" "$root"; done
fi
run=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$run"' EXIT
cd "$run"
mkdir -p "$out" cache
export LD_LIBRARY_PATH=$root/usr/lib/$(uname -m)-linux-gnu PHPRC=$run MW_CONFIG_FILE=$run/LocalSettings.php
php=$(echo "$root"/usr/bin/php[0-9]*) wordpress=http://localhost:$port wiki=http://localhost:$((port + 1))
{
	printf 'extension_dir=%s\nzend_extension=opcache\nopcache.enable_cli=1\nmax_execution_time=0\ndisplay_errors=0\n' "$(echo "$root"/usr/lib/php/2*)"
	printf 'extension=%s\n' mysqlnd mysqli pdo pdo_sqlite sqlite3 ctype dom fileinfo gd iconv intl mbstring posix simplexml tokenizer xml xmlreader xmlwriter
} >php.ini

small=(--no-defaults --basedir="$root/usr" --datadir="$run/db" --innodb-log-file-size=4M --innodb-buffer-pool-size=16M --user="$(id -un)")
"$root/usr/bin/mariadb-install-db" "${small[@]}" --auth-root-authentication-method=normal --skip-name-resolve >db.log 2>&1 || { cat db.log; exit 1; }
"$root/usr/sbin/mariadbd" "${small[@]}" --socket="$run/db.sock" --skip-networking >>db.log 2>&1 &

ln -s "$root/usr/share/mediawiki" wiki
ln -sfn "$root/var/lib/mediawiki/extensions" wiki/extensions
ln -sfn "$root/var/lib/mediawiki/images" wiki/images
"$php" wiki/maintenance/install.php --dbtype sqlite --dbpath "$run/data" --confpath "$run" --server "$wiki" --scriptpath '' --lang en --skins Vector \
	--pass only-for-this-test 青山区运维手册 Admin >wiki.log 2>&1 || { cat wiki.log; exit 1; }
echo "\$wgCacheDirectory = '$run/cache'; \$wgUploadDirectory = '$run/cache'; \$wgEnableUploads = true; \$wgJobRunRate = 0; \$wgPingback = false;" >>LocalSettings.php

cp -rL "$root/usr/share/wordpress" blog 2>/dev/null || true # some links lead to packages that are not needed
cat >blog/wp-config.php <<END
<?php
const DB_NAME = 'test', DB_USER = 'root', DB_PASSWORD = '', DB_HOST = 'localhost:$run/db.sock', DB_CHARSET = 'utf8mb4', WP_HOME = '$wordpress', WP_SITEURL = '$wordpress';
const WP_DEFAULT_THEME = 'twentytwentyone', WP_HTTP_BLOCK_EXTERNAL = true, DISABLE_WP_CRON = true;
\$table_prefix = 'wp_';
function wp_mail() {}
require ABSPATH . 'wp-settings.php';
END
for _ in {1..120}; do [ -S db.sock ] || sleep 1; done
"$php" <<'END'
<?php const WP_INSTALLING = true;
require 'blog/wp-load.php';
require 'blog/wp-admin/includes/upgrade.php';
wp_install('青山区信息中心', 'admin', 'admin@portal.example', false, '', 'only-for-this-test');
update_option('show_avatars', 0);
END

"$php" -S "127.0.0.1:$((port + 2))" -t blog >blog.log 2>&1 &
"$php" -S "127.0.0.1:$((port + 3))" -t wiki >>wiki.log 2>&1 &
"$webscore" -record "$out/wordpress.jsonl" "127.0.0.1:$port" "127.0.0.1:$((port + 2))" &
"$webscore" -record "$out/mediawiki.jsonl" "127.0.0.1:$((port + 1))" "127.0.0.1:$((port + 3))" &
LD_LIBRARY_PATH= node "$here/../../node/console/web/e2e/use-cms.mjs" "$posts" "$wordpress" "$wiki"
