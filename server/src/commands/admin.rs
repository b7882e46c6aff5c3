//! `server admin …`: what only whoever runs the installation may do.

use service::accounts::providers::{self, login_link};
use service::accounts::{factors, organizations, recovery, setup};
use service::policies;

use super::{Failure, database, explain};
use crate::config::Config;

/// Prints a new one-time address for the first set-up; older ones end.
///
/// # Errors
/// When the installation is set up already.
pub async fn setup_link(config: &Config) -> Result<(), Failure> {
    database::with(config, async |system| {
        println!("{}", setup::link(system).await.map_err(explain)?);
        Ok(())
    })
    .await
}

/// Creates an organization and prints how its owner gets in.
///
/// # Errors
/// When the name or the email cannot be accepted.
pub async fn organization(config: &Config, name: &str, owner: &str) -> Result<(), Failure> {
    database::with(config, async |system| {
        println!("{}", organizations::create(system, name, owner).await.map_err(explain)?);
        Ok(())
    })
    .await
}

/// Prints a one-time link for a new password, such as for an owner whom nobody else can help.
///
/// # Errors
/// When nobody logs in with the address, or passwords are turned off.
pub async fn password_link(config: &Config, email: &str) -> Result<(), Failure> {
    database::with(config, async |system| {
        println!("{}", recovery::link_by_administrator(system, email).await.map_err(explain)?.url);
        Ok(())
    })
    .await
}

/// Prints a one-time address that logs an owner in; older ones end.
///
/// # Errors
/// When nobody with this email is an active owner.
pub async fn login_link(config: &Config, email: &str) -> Result<(), Failure> {
    database::with(config, async |system| {
        println!("{}", login_link::create(system, email).await.map_err(explain)?);
        Ok(())
    })
    .await
}

/// Unlinks the provider accounts of a person.
///
/// # Errors
/// When none is linked.
pub async fn unlink_providers(config: &Config, email: &str) -> Result<(), Failure> {
    database::with(config, async |system| {
        providers::unlink(system, email).await.map_err(explain)?;
        println!("{}", t!(commands.providers_unlinked, email));
        Ok(())
    })
    .await
}

/// Unbinds a policy past every gate, and prints from what; without one, prints those that lock somebody out.
///
/// # Errors
/// When no single organization or policy is meant.
pub async fn unbind(config: &Config, organization: Option<&str>, policy: Option<&str>) -> Result<(), Failure> {
    database::with(config, async |system| {
        let Some(policy) = policy else {
            let locking = policies::locking(system, organization).await.map_err(explain)?;
            if locking.is_empty() {
                println!("{}", t!(commands.no_one_locked_out));
            }
            for policy in locking {
                println!("{}: {}", policy.name, policy.reasons.join("; "));
            }
            return Ok(());
        };
        match policies::release(system, organization, policy).await.map_err(explain)?.as_slice() {
            [] => println!("{}", t!(commands.not_bound, policy)),
            places => println!("{}", t!(commands.unbound, policy, targets = places.join(", "))),
        }
        Ok(())
    })
    .await
}

/// Removes the second factors of someone who lost them.
///
/// # Errors
/// When no one has this email.
pub async fn remove_factors(config: &Config, email: &str) -> Result<(), Failure> {
    database::with(config, async |system| {
        match factors::remove_all(system, email).await.map_err(explain)? {
            0 => println!("{}", t!(commands.no_second_factor, email)),
            count => println!("{}", t!(commands.factors_removed, email, count)),
        }
        Ok(())
    })
    .await
}
