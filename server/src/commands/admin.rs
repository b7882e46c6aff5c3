//! `server admin …`: commands that only the operator of the installation can run.

use service::accounts::providers::{self, login_link};
use service::accounts::{confirmations, factors, organizations, recovery, setup};
use service::policies;

use super::{CommandError, database, to_command_error, upgrade};
use crate::config::Config;

/// Prints a new one-time setup link, and invalidates older links. Fails if the installation is already set up.
pub async fn print_setup_link(config: &Config) -> Result<(), CommandError> {
    // In the wrong folder, a link would look right but open nothing. Scripts can still get it before the first start.
    if let Some(path) = database::sqlite_path(&config.database_url).filter(|path| !path.exists()) {
        eprintln!("{}", t!(commands.link_of_new_database, path = path.display()));
    }
    database::with_system(config, async |system| {
        println!("{}", setup::link(system).await.map_err(to_command_error)?);
        Ok(())
    })
    .await
}

/// Creates an organization, and prints sign-in instructions for its owner.
pub async fn create_organization(config: &Config, name: &str, owner: &str) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        println!("{}", organizations::create(system, name, owner).await.map_err(to_command_error)?);
        Ok(())
    })
    .await
}

/// Prints a one-time password reset link, such as for an owner that no one else can help. Fails if passwords are turned
/// off.
pub async fn print_password_link(config: &Config, email: &str) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        println!("{}", recovery::link_by_administrator(system, email).await.map_err(to_command_error)?.url);
        Ok(())
    })
    .await
}

/// Prints a one-time login link for an active owner, and invalidates older links.
pub async fn print_login_link(config: &Config, email: &str) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        println!("{}", login_link::create(system, email).await.map_err(to_command_error)?);
        Ok(())
    })
    .await
}

/// Unlinks a user's single sign-on accounts. Fails if none is linked.
pub async fn unlink_providers(config: &Config, email: &str) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        providers::unlink(system, email).await.map_err(to_command_error)?;
        println!("{}", t!(commands.providers_unlinked, email));
        Ok(())
    })
    .await
}

/// Unbinds a policy without approval, and prints the resources it was bound to. If `policy` is `None`, lists the
/// policies that lock someone out.
pub async fn unbind(config: &Config, organization: Option<&str>, policy: Option<&str>) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        let Some(policy) = policy else {
            let locking = policies::find_locking_policies(system, organization).await.map_err(to_command_error)?;
            if locking.is_empty() {
                println!("{}", t!(commands.no_one_locked_out));
            }
            for policy in locking {
                println!("{}: {}", policy.name, policy.reasons.join("; "));
            }
            return Ok(());
        };
        match policies::force_unbind(system, organization, policy).await.map_err(to_command_error)?.as_slice() {
            [] => println!("{}", t!(commands.not_bound, policy)),
            places => println!("{}", t!(commands.unbound, policy, targets = places.join(", "))),
        }
        Ok(())
    })
    .await
}

/// Confirms an account or a token. If `account` is `None`, lists those that wait.
pub async fn confirm(config: &Config, organization: Option<&str>, account: Option<&str>) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        let Some(account) = account else {
            let lines = confirmations::list_for_administrator(system, organization).await.map_err(to_command_error)?;
            println!("{}", if lines.is_empty() { t!(commands.all_confirmed).to_owned() } else { lines.join("\n") });
            return Ok(());
        };
        let confirmed = confirmations::confirm_as_administrator(system, organization, account).await;
        println!("{}", t!(commands.confirmed, name = confirmed.map_err(to_command_error)?));
        Ok(())
    })
    .await
}

/// Removes all second factors of a user who lost them.
pub async fn remove_factors(config: &Config, email: &str) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        match factors::remove_all(system, email).await.map_err(to_command_error)? {
            0 => println!("{}", t!(commands.no_second_factor, email)),
            count => println!("{}", t!(commands.factors_removed, email, count)),
        }
        Ok(())
    })
    .await
}

/// Gives up the stored secrets that can't be decrypted, and prints what to set up again.
pub async fn reset_secrets(config: &Config) -> Result<(), CommandError> {
    let system = database::open_unchecked(config).await?;
    let lines = service::secrets::reset(&system).await.map_err(to_command_error)?;
    println!("{}", if lines.is_empty() { t!(commands.no_secrets_lost).to_owned() } else { lines.join("\n") });
    system.store.close().await.map_err(to_command_error)
}

/// Does what `server restore` does after a restore by other means.
pub async fn record_restore(config: &Config) -> Result<(), CommandError> {
    let earlier = upgrade::find_earlier_release(&config.database_url).await?;
    database::with_system(config, async |system| {
        if let Some(from) = earlier {
            println!("{}", t!(commands.migrated_backup, from, to = env!("CARGO_PKG_VERSION")));
        }
        service::restores::record(system).await.map_err(to_command_error)?;
        let count = service::restores::count_held(system).await.map_err(to_command_error)?;
        println!("{}", t!(commands.restore_recorded, database = database::describe(&config.database_url), count));
        println!("{}", t!(commands.restore_holds));
        Ok(())
    })
    .await
}

/// Gives SQLite's unused space back to the disk.
pub async fn compact(config: &Config) -> Result<(), CommandError> {
    let file = database::sqlite_path(&config.database_url).ok_or(t!(commands.compact_needs_sqlite))?;
    let megabytes = || file.metadata().map(|found| format!("{:.1}", found.len() as f64 / 1e6));
    let before = megabytes()?;
    database::with_system(config, async |system| service::retention::compact(system).await.map_err(to_command_error))
        .await?;
    println!("{}", t!(commands.compacted, before, after = megabytes()?));
    Ok(())
}
