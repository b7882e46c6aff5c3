//! The command as approvers see it, and as the approval covers it.

use crate::client::CliFailure;
use reader::is_secret_name;
use std::cmp::Reverse;
use std::ffi::OsString;
use url::Url;

/// A shorter value could be part of an argument by chance.
const MIN_SECRET_CHARS: usize = 8;

/// Replaces the values of secret variables with `$NAME`, so that they never reach the server.
pub(super) fn without_secrets(
    command: &[OsString],
    variables: impl Iterator<Item = (OsString, OsString)>,
) -> Result<Vec<String>, CliFailure> {
    let variables = variables.filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
    let is_secret =
        |(name, value): &(String, String)| value.chars().count() >= MIN_SECRET_CHARS && holds_secret(name, value);
    let mut secrets = Vec::from_iter(variables.filter(is_secret));
    // One secret can contain another, and a re-run must choose the same name for equal values.
    secrets.sort_by_key(|(name, value)| (Reverse(value.len()), name.clone()));

    let replace = |(index, argument): (usize, &OsString)| {
        let text = argument.to_str().ok_or_else(|| CliFailure::InvalidInput(t!(run.argument_not_text, index)))?;
        Ok(secrets.iter().fold(text.to_owned(), |text, (name, value)| text.replace(value, &format!("${name}"))))
    };
    command.iter().enumerate().map(replace).collect()
}

fn holds_secret(name: &str, value: &str) -> bool {
    // In a payload, `proxy` starts the name of a switch.
    let is_named_so = is_secret_name(name) || is_secret_name(&name.to_uppercase().replace("PROXY_", ""));
    is_named_so || Url::parse(value).is_ok_and(|url| url.password().is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_values_of_secret_variables_are_replaced() {
        let variables = [
            ("DB_PASSWORD", "opal-7731"),
            ("PROXY_PASSWORD", "ruby-1204"),
            ("DATABASE_URL", "postgres://api:opal-7731@db"),
            ("API_TOKEN", "short"),
            ("PWD", "/builds/shop"),
            ("TOKEN_FILE", "/run/token-file"),
        ];
        let command = [
            "/builds/shop/deploy",
            "--password=opal-7731",
            "postgres://api:opal-7731@db",
            "ruby-1204",
            "short",
            "/run/token-file",
        ];
        let shown = without_secrets(
            &command.map(Into::into),
            variables.map(|(name, value)| (name.into(), value.into())).into_iter(),
        );
        assert_eq!(
            shown.ok().unwrap(),
            [
                "/builds/shop/deploy",
                "--password=$DB_PASSWORD",
                "$DATABASE_URL",
                "$PROXY_PASSWORD",
                "short",
                "/run/token-file"
            ]
        );
    }
}
