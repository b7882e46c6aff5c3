// Exim with Debian's rules for accepting emails. It has no SMTP transport, so it can't relay.
import { chownSync, mkdirSync, writeFileSync } from "node:fs";
import { createFolder, PACKAGES, readMaildir, startDaemon, type Daemon } from "./daemon";

/** The ID of the user Debian-exim, which script/try-mail adds. */
const EXIM_USER = 5001;
const RULES = `${PACKAGES}/etc/exim4/conf.d/acl`;

export interface Exim extends Daemon {
  /** Returns what has arrived for anyone. */
  mail: () => string;
}

/** Exim refuses recipients outside `domain` with "550 relay not permitted". */
export async function startExim(port: number, domain: string): Promise<Exim> {
  const folder = createFolder();
  const data = `${folder}/data`;
  mkdirSync(data);
  chownSync(data, EXIM_USER, EXIM_USER);

  writeFileSync(
    `${folder}/exim.conf`,
    `CONFDIR = ${PACKAGES}/etc/exim4
exim_path = ${PACKAGES}/usr/sbin/exim4
spool_directory = ${data}/spool
log_file_path = ${data}/%slog
pid_file_path = ${data}/pid
primary_hostname = mail.acme.example
local_interfaces = 127.0.0.1.${port}
deliver_drop_privilege
keep_environment =
tls_advertise_hosts =
helo_lookup_domains =
domainlist local_domains = ${domain}
domainlist relay_to_domains =
hostlist relay_from_hosts =
acl_smtp_rcpt = acl_check_rcpt

begin acl
.include ${RULES}/20_exim4-config_local_deny_exceptions
.include ${RULES}/30_exim4-config_check_rcpt

begin routers
everyone:
  driver = accept
  transport = maildir

begin transports
maildir:
  driver = appendfile
  directory = ${data}/box
  maildir_format
`,
  );
  const daemon = await startDaemon(port, `${PACKAGES}/usr/sbin/exim4`, ["-bdf", "-C", `${folder}/exim.conf`]);
  return { ...daemon, mail: () => readMaildir(`${data}/box`) };
}
