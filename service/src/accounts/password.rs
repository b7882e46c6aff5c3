//! Validates passwords, and hashes them with argon2id on blocking threads, a few at a time.

use crate::blocking::blocking;
use crate::store::identity::logins::Login;
use crate::{Error, OrInternal, System};
use argon2::password_hash::phc::PasswordHash;
use argon2::password_hash::{PasswordHasher, PasswordVerifier};
use argon2::{Algorithm, Argon2, Params, Version};
use governance::FieldErrors;
use secrecy::{ExposeSecret, SecretString};
use std::sync::Arc;
use tokio::sync::Semaphore;

/// A password hasher with a concurrency limit.
#[derive(Clone, Debug)]
pub struct Hashing {
    params: Params,
    /// Limits concurrent hashes, which could otherwise exhaust memory.
    permits: Arc<Semaphore>,
}

impl Default for Hashing {
    /// Uses argon2id with 19 MiB, two passes and one lane (the OWASP minimum).
    fn default() -> Self {
        Self::with_params(Params::DEFAULT)
    }
}

impl Hashing {
    /// Uses the cheapest parameters that argon2 allows. Not secure.
    pub fn for_tests() -> Self {
        Self::with_params(Params::new(Params::MIN_M_COST, Params::MIN_T_COST, 1, None).unwrap_or(Params::DEFAULT))
    }

    fn with_params(params: Params) -> Self {
        Self { params, permits: Arc::new(Semaphore::new(4)) }
    }

    fn argon2(&self) -> Argon2<'static> {
        Argon2::new(Algorithm::Argon2id, Version::V0x13, self.params.clone())
    }

    /// Hashes a password with a new salt, and returns a PHC string.
    pub(crate) async fn hash(&self, password: &SecretString) -> Result<String, Error> {
        let (argon2, password) = (self.argon2(), password.clone());
        self.run_with_permit(move || {
            let hash: PasswordHash = argon2.hash_password(password.expose_secret().as_bytes()).or_internal()?;
            Ok(hash.to_string())
        })
        .await
    }

    /// Returns whether the password matches `hash`. If the hash is missing or empty, the password is hashed anyway, so
    /// that timing doesn't reveal whether a hash exists.
    pub(crate) async fn verify(&self, password: &SecretString, hash: Option<&str>) -> Result<bool, Error> {
        let Some(hash) = hash.filter(|hash| !hash.is_empty()).map(str::to_owned) else {
            self.hash(password).await?;
            return Ok(false);
        };
        let (argon2, password) = (self.argon2(), password.clone());
        self.run_with_permit(move || {
            let hash = PasswordHash::new(&hash).or_internal()?;
            Ok(argon2.verify_password(password.expose_secret().as_bytes(), &hash).is_ok())
        })
        .await
    }

    async fn run_with_permit<T: Send + 'static>(
        &self,
        job: impl FnOnce() -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let permit = self.permits.clone().acquire_owned().await.or_internal()?;
        // The job owns the permit, because it keeps running and using memory even if the caller is cancelled.
        let job = move || {
            let _permit = permit;
            job()
        };
        blocking(job).await?
    }
}

/// Fails with [`Error::Conflict`] if password login is turned off.
pub(super) fn require_enabled(system: &System) -> Result<(), Error> {
    if system.has_passwords() {
        return Ok(());
    }
    Err(Error::Conflict(t!(accounts.passwords_off).to_owned()))
}

/// Returns whether password login is turned on and the login has a password.
pub(super) fn is_usable(system: &System, login: &Login) -> bool {
    system.has_passwords() && login.has_password()
}

/// Hashes the password of a new login. If passwords are turned off, ignores the password and returns an empty hash.
pub(super) async fn initial_hash(system: &System, password: &SecretString) -> Result<String, Error> {
    if system.has_passwords() { system.hashing().hash(password).await } else { Ok(String::new()) }
}

/// Validates a new password: at least 8 characters, at most 1000 bytes, and not the email address.
pub(super) fn validate(errors: &mut FieldErrors, field: &str, password: &SecretString, email: &str) {
    let password = password.expose_secret();
    if password.is_empty() {
        errors.add(field, t!(errors.required));
    } else if password.chars().count() < 8 {
        errors.add(field, t!(accounts.password_too_short));
    } else if password.len() > 1000 {
        errors.add(field, t!(accounts.password_too_long));
    } else if password.to_lowercase() == email {
        errors.add(field, t!(accounts.password_is_email));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn password_is_hashed_with_argon2id_19_mib_and_two_passes() {
        let (password, hashing) = (SecretString::from("correct horse".to_owned()), Hashing::default());
        let hash = hashing.hash(&password).await.unwrap();
        assert!(hash.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{hash}");
        assert_ne!(hash, hashing.hash(&password).await.unwrap(), "each has its own salt");
        assert!(hashing.verify(&password, Some(&hash)).await.unwrap());
        assert!(!hashing.verify(&"wrong".to_owned().into(), Some(&hash)).await.unwrap());
        assert!(!hashing.verify(&password, None).await.unwrap());
        assert!(!hashing.verify(&String::new().into(), Some("")).await.unwrap(), "nobody has an empty password");
    }

    #[tokio::test]
    async fn cancelled_job_holds_its_permit_until_it_finishes() {
        let hashing = Hashing::for_tests();
        let (started, start) = std::sync::mpsc::channel();
        let (finish, finished) = std::sync::mpsc::channel::<()>();
        let working = hashing.clone();
        let task = tokio::spawn(async move {
            working
                .run_with_permit(move || {
                    started.send(()).or_internal()?;
                    finished.recv().or_internal()
                })
                .await
        });
        tokio::task::spawn_blocking(move || start.recv().unwrap()).await.unwrap();
        task.abort();
        assert!(task.await.unwrap_err().is_cancelled());
        assert_eq!(hashing.permits.available_permits(), 3);
        finish.send(()).unwrap();
        let all = hashing.permits.acquire_many(4);
        drop(tokio::time::timeout(std::time::Duration::from_secs(5), all).await.unwrap().unwrap());
    }
}
