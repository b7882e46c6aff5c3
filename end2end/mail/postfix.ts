// Postfix with STARTTLS, and Dovecot for its login. It has no SMTP client, so it can't relay.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createFolder, freePort, PACKAGES, readMaildir, startDaemon, type Daemon } from "./daemon";

export const LOGIN = "countersign:secret";

const LIBRARIES = `${PACKAGES}/usr/lib/postfix`;
const QUEUES = "incoming active deferred defer bounce corrupt flush hold trace saved private public maildrop";
const SERVICES = /^(cleanup|qmgr|tlsmgr|rewrite|bounce|defer|trace|proxymap|error|retry|virtual|anvil|postlog) /;

export class Postfix {
  readonly folder = createFolder();
  readonly authority = join(this.folder, "ca.pem");
  private dovecot?: Daemon;
  private master?: Daemon;

  private constructor(readonly port: number) {}

  static async create(): Promise<Postfix> {
    const postfix = new Postfix(await freePort());
    postfix.createFiles();
    postfix.configure();
    await postfix.startDovecot();
    await postfix.start();
    return postfix;
  }

  async start(): Promise<void> {
    this.master = await startDaemon(this.port, `${LIBRARIES}/sbin/master`, ["-c", `${this.folder}/etc`], { LD_LIBRARY_PATH: LIBRARIES });
  }

  async stop(): Promise<void> {
    await this.master?.stop();
  }

  async close(): Promise<void> {
    await this.stop();
    await this.dovecot?.stop();
  }

  /** Returns what has arrived for bo@acme.example, the only mailbox. */
  mail(): string {
    return readMaildir(`${this.folder}/box/bo`);
  }

  private createFiles(): void {
    const certify = "openssl req -x509 -newkey rsa:2048 -nodes -days 1";
    const script = `mkdir -p etc data box queue/pid && chown mail data && chown 5000 box
      (cd queue && mkdir ${QUEUES} && chown mail ${QUEUES})
      ${certify} -subj /CN=authority -keyout ca.key -out ca.pem
      ${certify} -subj /CN=mail -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE -CA ca.pem -CAkey ca.key -keyout key -out crt`;
    execFileSync("sh", ["-ec", script], { cwd: this.folder, stdio: "pipe" });
  }

  private configure(): void {
    const { folder } = this;
    const settings = {
      compatibility_level: "3.6",
      mail_owner: "mail",
      setgid_group: "news",
      queue_directory: `${folder}/queue`,
      data_directory: `${folder}/data`,
      meta_directory: `${folder}/etc`,
      daemon_directory: `${LIBRARIES}/sbin`,
      shlib_directory: LIBRARIES,
      import_environment: `MAIL_CONFIG LANG=C LD_LIBRARY_PATH=${LIBRARIES}`,
      maillog_file: `${folder}/postfix.log`,
      maillog_file_prefixes: folder,

      myhostname: "mail.acme.example",
      inet_interfaces: "127.0.0.1",
      inet_protocols: "ipv4",
      smtpd_peername_lookup: "no",
      mynetworks: "",
      mydestination: "",
      relay_domains: "",
      alias_maps: "",
      default_transport: "error",
      smtpd_relay_restrictions: "reject_unauth_destination",

      virtual_mailbox_domains: "acme.example",
      virtual_mailbox_base: `${folder}/box`,
      virtual_mailbox_maps: "inline:{ bo@acme.example=bo/ }",
      virtual_uid_maps: "static:5000",
      virtual_gid_maps: "static:5000",

      smtpd_tls_cert_file: `${folder}/crt`,
      smtpd_tls_key_file: `${folder}/key`,
      smtpd_tls_security_level: "encrypt",
      smtpd_sasl_auth_enable: "yes",
      smtpd_sasl_type: "dovecot",
      smtpd_sasl_path: "private/auth",
      smtpd_client_restrictions: "permit_sasl_authenticated, reject",
    };
    writeFileSync(`${folder}/etc/main.cf`, Object.entries(settings).map(([name, value]) => `${name} = ${value}\n`).join(""));
    writeFileSync(`${folder}/etc/dynamicmaps.cf`, "");

    const packaged = readFileSync(`${PACKAGES}/usr/share/postfix/master.cf.dist`, "utf8").split("\n");
    // The fifth column turns chroot on.
    const services = packaged.filter((line) => SERVICES.test(line)).map((line) => line.split(/\s+/).with(4, "n").join(" "));
    writeFileSync(`${folder}/etc/master.cf`, [...services, `127.0.0.1:${this.port} inet n - n - - smtpd`, ""].join("\n"));
  }

  private async startDovecot(): Promise<void> {
    const folder = join(this.folder, "dovecot");
    const socket = `${this.folder}/queue/private/auth`;
    mkdirSync(folder);
    writeFileSync(`${folder}/users`, `${LOGIN.replace(":", ":{PLAIN}")}\n`);
    writeFileSync(
      `${folder}/dovecot.conf`,
      `protocols =
      ssl = no
      auth_mechanisms = plain login
      base_dir = ${folder}/run
      state_dir = ${folder}/state
      log_path = ${folder}/log
      passdb {
        driver = passwd-file
        args = ${folder}/users
      }
      service auth {
        unix_listener ${socket} {
          mode = 0666
        }
      }
      `,
    );
    this.dovecot = await startDaemon(socket, "dovecot", ["-F", "-c", `${folder}/dovecot.conf`]);
  }
}
