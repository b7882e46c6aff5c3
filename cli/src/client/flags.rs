//! Names the flag that an API error is about.

/// The long options of the command that runs.
#[derive(Clone, Default)]
pub struct Flags(Vec<String>);

impl Flags {
    pub fn new(command: &clap::Command, matches: &clap::ArgMatches) -> Self {
        match matches.subcommand().and_then(|(name, matches)| Some((command.find_subcommand(name)?, matches))) {
            Some((command, matches)) => Self::new(command, matches),
            None => Self(command.get_arguments().filter_map(clap::Arg::get_long).map(str::to_owned).collect()),
        }
    }

    /// Returns the flag that sets a field, such as `--environment` for `scope.environments[0]`. Other fields, such as
    /// those of a policy file, keep their names.
    pub fn rename(&self, field: &str) -> String {
        let path = field.split('[').next().unwrap_or(field);
        let flag = match path.strip_prefix("target.").or_else(|| path.strip_prefix("scope.")).unwrap_or(path) {
            "projects" => "project",
            "environments" => "environment",
            "clusters" => "cluster",
            "actions" => "action",
            "minutes" => "for",
            "tokens" => "for-token",
            "q" => "query",
            "notBefore" => "not-before",
            "notAfter" => "not-after",
            "triggeredBy" => "triggered-by",
            "supersededBy" => "superseded-by",
            "payload.mediaType" => "media-type",
            "payload.before" => "before",
            "payload.json" | "payload.text" => "payload",
            "bound.files" => "bind",
            other => other,
        };
        if self.0.iter().any(|known| known == flag) { format!("--{flag}") } else { field.to_owned() }
    }
}
