//! The server's command line and settings. Each setting is a flag with a matching environment variable.

use std::net::SocketAddr;
use std::path::PathBuf;

use clap::builder::FalseyValueParser;
use clap::{Args, Parser, Subcommand, ValueEnum};
use messages::outgoing::{AllowedNetwork, Endpoint};
use secrecy::{ExposeSecret, SecretString};

use crate::outgoing::Proxies;
use crate::public_url::PublicUrl;

/// The command line. Its help texts are in `words/help.toml`.
#[derive(Debug, Parser)]
#[command(name = "server", about = t!(help.about), version, long_version = long_version_text())]
pub struct Cli {
    /// The settings that all subcommands share.
    #[command(flatten)]
    pub config: Config,
    /// The subcommand. Defaults to `serve`.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// Returns the text for `--version`, which adds the edition of the time zone data to the output of `-V`.
fn long_version_text() -> String {
    t!(help.version, version = env!("CARGO_PKG_VERSION"), edition = governance::timing::zone::edition())
}

/// The subcommands of `server`.
#[derive(Debug, Clone, Subcommand)]
pub enum Command {
    #[command(about = t!(help.serve))]
    Serve,
    #[command(about = t!(help.migrate))]
    Migrate,
    #[command(about = t!(help.health))]
    Health,
    #[command(subcommand, about = t!(help.admin))]
    Admin(AdminCommand),
    #[command(about = t!(help.backup))]
    Backup {
        #[arg(help = t!(help.backup_file))]
        file: PathBuf,
    },
    #[command(subcommand, about = t!(help.audit))]
    Audit(AuditCommand),
    #[command(about = t!(help.restore))]
    Restore {
        #[arg(help = t!(help.restore_file))]
        file: PathBuf,
        #[arg(long, help = t!(help.restore_force))]
        force: bool,
    },
    #[command(about = t!(help.copy))]
    Copy {
        #[arg(long, env = "COUNTERSIGN_COPY_TO", hide_env_values = true)]
        #[arg(help = t!(help.copy_to))]
        to: String,
    },
    #[command(about = t!(help.demo))]
    Demo {
        #[arg(long, default_value = "data/demo.db", help = t!(help.demo_database))]
        database: PathBuf,
        #[arg(long, help = t!(help.demo_allow_remote))]
        allow_remote: bool,
    },
}

/// The subcommands of `audit`.
#[derive(Debug, Clone, Subcommand)]
pub enum AuditCommand {
    #[command(about = t!(help.audit_key))]
    Key,
}

/// The subcommands of `admin`.
#[derive(Debug, Clone, Subcommand)]
pub enum AdminCommand {
    #[command(about = t!(help.admin_setup_link))]
    SetupLink,
    #[command(about = t!(help.admin_organization))]
    Organization {
        #[arg(help = t!(help.admin_organization_name))]
        name: String,
        #[arg(long, help = t!(help.admin_organization_owner))]
        owner: String,
    },
    #[command(about = t!(help.admin_password_link))]
    PasswordLink {
        #[arg(help = t!(help.admin_email))]
        email: String,
    },
    #[command(about = t!(help.admin_login_link))]
    LoginLink {
        #[arg(help = t!(help.admin_email))]
        email: String,
    },
    #[command(about = t!(help.admin_unlink_providers))]
    UnlinkProviders {
        #[arg(help = t!(help.admin_email))]
        email: String,
    },
    #[command(about = t!(help.admin_remove_factors))]
    RemoveFactors {
        #[arg(help = t!(help.admin_email))]
        email: String,
    },
    #[command(about = t!(help.admin_record_restore))]
    RecordRestore,
    #[command(about = t!(help.admin_compact))]
    Compact,
    #[command(about = t!(help.admin_reset_secrets))]
    ResetSecrets {
        #[arg(long, required = true, help = t!(help.admin_reset_secrets_key_is_lost))]
        key_is_lost: bool,
    },
    #[command(about = t!(help.admin_confirm))]
    Confirm {
        #[arg(help = t!(help.admin_confirm_account))]
        account: Option<String>,
        #[arg(long, help = t!(help.admin_which_organization))]
        organization: Option<String>,
    },
    #[command(about = t!(help.admin_unbind))]
    Unbind {
        #[arg(help = t!(help.admin_unbind_policy))]
        policy: Option<String>,
        #[arg(long, help = t!(help.admin_which_organization))]
        organization: Option<String>,
    },
}

pub const DEFAULT_DATABASE_URL: &str = "sqlite://data/countersign.db";

/// The server's settings.
#[derive(Debug, Clone, Args)]
pub struct Config {
    #[arg(
        long,
        env = "DATABASE_URL",
        default_value = DEFAULT_DATABASE_URL,
        hide_env_values = true,
        global = true
    )]
    #[arg(help = t!(help.database_url))]
    pub database_url: String,
    #[arg(long, env = "COUNTERSIGN_DATABASE_CONNECTIONS", default_value_t = service::store::DEFAULT_CONNECTIONS, global = true)]
    #[arg(help = t!(help.database_connections), value_parser = clap::value_parser!(u32).range(4..=200))]
    pub database_connections: u32,
    #[arg(long, env = "COUNTERSIGN_DRILL", value_parser = FalseyValueParser::new(), global = true)]
    #[arg(help = t!(help.drill))]
    pub drill: bool,
    #[arg(
        long,
        env = "COUNTERSIGN_SKIP_MIGRATION_BACKUP",
        value_parser = FalseyValueParser::new(),
        global = true
    )]
    #[arg(help = t!(help.skip_migration_backup))]
    pub skip_migration_backup: bool,
    #[arg(long, env = "COUNTERSIGN_LISTEN", default_value = "127.0.0.1:3000", global = true)]
    #[arg(help = t!(help.listen))]
    pub listen: SocketAddr,
    #[arg(long, env = "COUNTERSIGN_PUBLIC_URL", global = true)]
    #[arg(help = t!(help.public_url))]
    pub public_url: Option<PublicUrl>,
    #[arg(
        long,
        env = "COUNTERSIGN_TRUST_PROXY",
        value_parser = FalseyValueParser::new(),
        global = true
    )]
    #[arg(help = t!(help.trust_proxy))]
    pub trust_proxy: bool,
    #[arg(long, env = "COUNTERSIGN_LOG", value_enum, default_value = "human", global = true)]
    #[arg(help = t!(help.log))]
    pub log: LogFormat,
    #[arg(long, env = "COUNTERSIGN_METRICS_LISTEN", global = true)]
    #[arg(help = t!(help.metrics_listen))]
    pub metrics_listen: Option<SocketAddr>,
    #[arg(long, env = "COUNTERSIGN_AUDIT_KEY_FILE", global = true)]
    #[arg(help = t!(help.audit_key_file))]
    pub audit_key_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_SECRETS_KEY_FILE", global = true)]
    #[arg(help = t!(help.secrets_key_file))]
    pub secrets_key_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_SECRETS_KEY", hide_env_values = true, global = true)]
    #[arg(help = t!(help.secrets_key))]
    pub secrets_key: Option<SecretString>,
    #[arg(long, env = "COUNTERSIGN_ISSUER_KEY_FILE", global = true)]
    #[arg(help = t!(help.issuer_key_file))]
    pub issuer_key_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_ISSUER_URL", global = true)]
    #[arg(help = t!(help.issuer_url))]
    pub issuer_url: Option<PublicUrl>,
    #[arg(long, env = "COUNTERSIGN_ISSUER_MINUTES", default_value_t = 60, global = true)]
    #[arg(help = t!(help.issuer_minutes), value_parser = clap::value_parser!(u16).range(5..=720))]
    pub issuer_minutes: u16,
    #[arg(long, env = "COUNTERSIGN_PAYLOAD_EXPORTS", global = true)]
    #[arg(help = t!(help.payload_exports))]
    pub payload_exports: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_TOKEN_REQUESTS_PER_MINUTE", default_value_t = 600, global = true)]
    #[arg(help = t!(help.token_requests_per_minute))]
    pub token_requests_per_minute: u32,
    #[arg(long, env = "COUNTERSIGN_MEMORY_MIB", default_value_t = service::memory::DEFAULT_MEBIBYTES, global = true)]
    #[arg(help = t!(help.memory_mib), value_parser = clap::value_parser!(u32).range(512..))]
    pub memory_mib: u32,
    #[arg(long, env = "COUNTERSIGN_WEBHOOK_NETWORKS", value_delimiter = ',', global = true)]
    #[arg(help = t!(help.webhook_networks))]
    pub webhook_networks: Vec<AllowedNetwork>,
    #[arg(long, env = "COUNTERSIGN_WEBHOOK_PROXY", hide_env_values = true, global = true)]
    #[arg(help = t!(help.webhook_proxy))]
    pub webhook_proxy: Option<SecretString>,
    #[arg(long, env = "COUNTERSIGN_WEBHOOK_NO_PROXY", global = true)]
    #[arg(help = t!(help.webhook_no_proxy))]
    pub webhook_no_proxy: Option<String>,
    #[arg(long, env = "COUNTERSIGN_SLACK_API_URL", default_value = "https://slack.com/api", global = true)]
    #[arg(help = t!(help.slack_api_url))]
    pub slack_api_url: Endpoint,
    #[arg(long, env = "LEPTOS_SITE_ROOT", global = true)]
    #[arg(help = t!(help.site_root))]
    pub site_root: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_DOWNLOADS", global = true, value_name = "FOLDER")]
    #[arg(help = t!(help.downloads))]
    pub downloads: Option<PathBuf>,
    /// Email settings.
    #[command(flatten)]
    pub mail: MailConfig,
    /// Single sign-on settings.
    #[command(flatten)]
    pub single_sign_on: SingleSignOnConfig,
    /// Settings for an unattended first start.
    #[command(flatten)]
    pub bootstrap: BootstrapConfig,
}

/// Settings for outgoing email. No emails are sent if they're unset.
#[derive(Debug, Clone, Default, Args)]
pub struct MailConfig {
    #[arg(long, env = "COUNTERSIGN_SMTP_URL", hide_env_values = true, global = true)]
    #[arg(help = t!(help.smtp_url))]
    pub smtp_url: Option<SecretString>,
    #[arg(long, env = "COUNTERSIGN_SMTP_PASSWORD_FILE", global = true)]
    #[arg(help = t!(help.smtp_password_file))]
    pub smtp_password_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_SMTP_TOKEN_URL", global = true)]
    #[arg(help = t!(help.smtp_token_url))]
    pub smtp_token_url: Option<String>,
    #[arg(long, env = "COUNTERSIGN_SMTP_CLIENT_ID", global = true)]
    #[arg(help = t!(help.smtp_client_id))]
    pub smtp_client_id: Option<String>,
    #[arg(long, env = "COUNTERSIGN_SMTP_SCOPE", global = true)]
    #[arg(help = t!(help.smtp_scope))]
    pub smtp_scope: Option<String>,
    #[arg(long, env = "COUNTERSIGN_MAIL_FROM", global = true)]
    #[arg(help = t!(help.mail_from))]
    pub mail_from: Option<String>,
}

/// Settings for OIDC identity providers. Without a provider, users log in with passwords.
#[derive(Debug, Clone, Default, Args)]
pub struct SingleSignOnConfig {
    #[arg(long, env = "COUNTERSIGN_OIDC_ISSUER", global = true)]
    #[arg(help = t!(help.oidc_issuer))]
    pub oidc_issuer: Option<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_NAME", global = true)]
    #[arg(help = t!(help.oidc_name))]
    pub oidc_name: Option<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_CLIENT_ID", global = true)]
    #[arg(help = t!(help.oidc_client_id))]
    pub oidc_client_id: Option<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_CLIENT_SECRET", hide_env_values = true, global = true)]
    #[arg(help = t!(help.oidc_client_secret))]
    pub oidc_client_secret: Option<SecretString>,
    #[arg(long, env = "COUNTERSIGN_OIDC_CLIENT_SECRET_FILE", global = true)]
    #[arg(help = t!(help.oidc_client_secret_file))]
    pub oidc_client_secret_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_OIDC_EMAIL_DOMAINS", value_delimiter = ',', global = true)]
    #[arg(help = t!(help.oidc_email_domains))]
    pub oidc_email_domains: Vec<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_VERIFIED_DOMAINS", value_delimiter = ',', global = true)]
    #[arg(help = t!(help.oidc_verified_domains))]
    pub oidc_verified_domains: Vec<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_GROUP_CLAIM", global = true)]
    #[arg(help = t!(help.oidc_group_claim))]
    pub oidc_group_claim: Option<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_SCOPES", value_delimiter = ',', global = true)]
    #[arg(help = t!(help.oidc_scopes))]
    pub oidc_scopes: Vec<String>,
    #[arg(long, env = "COUNTERSIGN_OIDC_PROVIDERS_FILE", global = true)]
    #[arg(help = t!(help.oidc_providers_file))]
    pub oidc_providers_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_OIDC_NETWORKS", value_delimiter = ',', global = true)]
    #[arg(help = t!(help.oidc_networks))]
    pub oidc_networks: Vec<AllowedNetwork>,
    #[arg(long, env = "COUNTERSIGN_OIDC_SESSION_HOURS", global = true, default_value_t = 24)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=168))]
    #[arg(help = t!(help.oidc_session_hours))]
    pub oidc_session_hours: u8,
    #[arg(long, env = "COUNTERSIGN_DISABLE_PASSWORDS", value_parser = FalseyValueParser::new(), global = true)]
    #[arg(help = t!(help.disable_passwords))]
    pub disable_passwords: bool,
}

/// The first organization and its owner, created at the first start and ignored afterwards.
#[derive(Debug, Clone, Default, Args)]
pub struct BootstrapConfig {
    #[arg(long, env = "COUNTERSIGN_BOOTSTRAP_ORGANIZATION", global = true)]
    #[arg(help = t!(help.bootstrap_organization))]
    pub bootstrap_organization: Option<String>,
    #[arg(long, env = "COUNTERSIGN_BOOTSTRAP_EMAIL", global = true)]
    #[arg(help = t!(help.bootstrap_email))]
    pub bootstrap_email: Option<String>,
    #[arg(long, env = "COUNTERSIGN_BOOTSTRAP_PASSWORD", hide_env_values = true, global = true)]
    #[arg(help = t!(help.bootstrap_password))]
    pub bootstrap_password: Option<SecretString>,
    #[arg(long, env = "COUNTERSIGN_BOOTSTRAP_PASSWORD_FILE", global = true, conflicts_with = "bootstrap_password")]
    #[arg(help = t!(help.bootstrap_password_file))]
    pub bootstrap_password_file: Option<PathBuf>,
    #[arg(long, env = "COUNTERSIGN_BOOTSTRAP_TOKEN", hide_env_values = true, global = true)]
    #[arg(help = t!(help.bootstrap_token))]
    pub bootstrap_token: Option<SecretString>,
}

/// The format of log lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum LogFormat {
    #[value(help = t!(help.log_human))]
    Human,
    #[value(help = t!(help.log_json))]
    Json,
}

impl Config {
    /// Returns the URL at which users reach this server, without a trailing slash.
    pub fn public_url(&self) -> String {
        self.configured_url().map_or_else(|| format!("http://{}", self.listen), ToString::to_string)
    }

    /// Returns the origin of the public URL, as browsers send it.
    pub fn public_origin(&self) -> String {
        self.configured_url().map_or_else(|| self.public_url(), |url| url.origin().to_owned())
    }

    /// Returns the path of the public URL, without a trailing slash. It's usually empty.
    pub fn public_path(&self) -> &str {
        self.configured_url().map_or("", PublicUrl::path)
    }

    fn configured_url(&self) -> Option<&PublicUrl> {
        self.public_url.as_ref().filter(|url| !url.is_empty())
    }

    /// Returns the proxy settings for Slack: those for webhooks if they name a proxy, or else the environment's.
    pub fn slack_proxies(&self) -> Proxies {
        let is_set = self.webhook_proxy.as_ref().is_some_and(|proxy| !proxy.expose_secret().trim().is_empty());
        // An invalid webhook proxy stops the start.
        if is_set { self.webhook_proxies().unwrap_or_default() } else { Proxies::from_env() }
    }

    /// Returns the proxy settings for webhooks and executors.
    pub fn webhook_proxies(&self) -> Result<Proxies, String> {
        let proxy = self.webhook_proxy.as_ref().map_or("", ExposeSecret::expose_secret);
        let proxies = Proxies::for_all(proxy, self.webhook_no_proxy.as_deref().unwrap_or_default());
        proxies.map_err(|why| format!("COUNTERSIGN_WEBHOOK_PROXY {why}"))
    }

    /// Whether the public URL uses TLS, so that cookies can be marked `Secure`.
    pub fn is_https(&self) -> bool {
        self.public_origin().starts_with("https://")
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn clap_definition_is_valid() {
        Cli::command().debug_assert();
    }

    #[test]
    fn long_version_includes_time_zone_data_edition() {
        let output = Cli::try_parse_from(["server", "--version"]).unwrap_err().to_string();
        let prefix = concat!("server ", env!("CARGO_PKG_VERSION"), " (time zone data 20");
        assert!(output.starts_with(prefix), "{output}");
        let short = Cli::try_parse_from(["server", "-V"]).unwrap_err().to_string();
        assert_eq!(short.trim_end(), concat!("server ", env!("CARGO_PKG_VERSION")));
    }

    #[test]
    fn empty_public_url_counts_as_unset() {
        let config = Cli::parse_from(["server", "--public-url", ""]).config;
        let actual = (config.public_url(), config.public_origin(), config.public_path(), config.is_https());
        assert_eq!(actual, ("http://127.0.0.1:3000".to_owned(), "http://127.0.0.1:3000".to_owned(), "", false));
        assert!(config.public_url.unwrap().warning().unwrap().contains("is empty"));
    }

    #[test]
    fn flags_can_follow_the_subcommand() {
        let cli = Cli::parse_from(["server", "demo", "--listen", "127.0.0.1:4000", "--log", "json"]);
        assert_eq!(cli.config.public_url(), "http://127.0.0.1:4000");
        assert_eq!(cli.config.log, LogFormat::Json);
        assert!(matches!(cli.command, Some(Command::Demo { .. })));
    }
}
