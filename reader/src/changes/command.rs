//! Hides the secrets in a bound command.

use std::ops::Range;

use super::harmless::is_setting_name;
use super::secrets::{SECRET_MASK, can_be_secret, find_inline, is_secret_name};
use governance::payloads::payload::BoundInputs;

/// They end a word in a script. In any other argument, they can be part of a password.
const SHELL_OPERATORS: [char; 3] = [';', '|', '&'];

/// One argument of a command.
#[derive(Clone, Copy)]
pub(super) struct Argument<'a> {
    pub text: &'a str,
    /// The option that this can be the value of, or an empty text.
    pub option: &'a str,
    /// Whether a shell reads it. Approvers must see the `./wipe` in `TOKEN=a; ./wipe`, so a secret ends with its word there.
    is_script: bool,
}

/// Replaces the values in the command that look like secrets.
pub fn hide_command_secrets(bound: &BoundInputs) -> BoundInputs {
    // The search reads a whole line, because a secret can follow its name in the next argument.
    let line = Vec::from_iter(arguments(bound).map(Argument::for_search)).join(" ");
    let mut secrets = Vec::new();
    find_inline(&line, 0, &mut secrets);
    let mut is_secret = vec![false; line.len()];
    secrets.into_iter().for_each(|range| is_secret[range].fill(true));
    let mut start = 0;
    let hide = |argument: Argument<'_>| {
        let marks = &mut is_secret[start..start + argument.text.len()];
        start += argument.text.len() + 1;
        argument.secret_values().into_iter().for_each(|range| marks[range].fill(true));
        mask(argument.text, marks)
    };
    BoundInputs { command: arguments(bound).map(hide).collect(), files: bound.files.clone() }
}

pub(super) fn arguments(bound: &BoundInputs) -> impl Iterator<Item = Argument<'_>> {
    let (mut previous, mut follows_ssh) = ("", false);
    bound.command.iter().map(move |text| {
        let option = if previous.starts_with('-') && !previous.contains('=') { previous } else { "" };
        let own_option = text.split('=').next().unwrap_or_default();
        let is_script = follows_ssh || takes_script(option) || takes_script(own_option);
        follows_ssh |= is_ssh(text);
        previous = text;
        Argument { text, option, is_script }
    })
}

fn is_ssh(program: &str) -> bool {
    program.rsplit('/').next() == Some("ssh")
}

/// Whether an option is followed by a script, as `-c` and `-euc` of a shell are.
fn takes_script(option: &str) -> bool {
    let flags = option.strip_prefix('-').and_then(|rest| rest.strip_suffix('c'));
    option == "--command" || flags.is_some_and(|flags| flags.chars().all(|flag| "eilux".contains(flag)))
}

impl Argument<'_> {
    /// Returns the quoted parts of a script with their offsets. Each is an argument of its own, unless it runs a command.
    fn quoted_parts(self) -> Vec<(usize, Self)> {
        let (mut parts, mut position) = (Vec::new(), 0);
        while self.is_script
            && let Some(found) = self.text[position..].find(['"', '\''])
        {
            let (before, rest) = self.text.split_at(position + found);
            let Some(length) = rest[1..].find(&rest[..1]) else { break };
            let text = &rest[1..=length];
            let is_script = before.split_whitespace().next_back().is_some_and(takes_script)
                || before.split_whitespace().any(|word| is_ssh(word) || word == "eval")
                || (rest.starts_with('"') && (text.contains("$(") || text.contains('`')));
            parts.push((before.len() + 1, Self { text, option: "", is_script }));
            position = before.len() + length + 2;
        }
        parts
    }

    /// Returns the ranges of the settings in a list such as `password=a;b,tag=c`. Any other text is one range.
    fn settings(self) -> Vec<Range<usize>> {
        let (mut settings, mut start) = (Vec::new(), 0);
        for (at, _) in self.text.match_indices([',', ' ', ';', '|', '&']) {
            let rest = &self.text[at + 1..];
            let name = rest.split([',', ' ', ';', '|', '&', '=']).next().unwrap_or_default();
            if is_setting_name(name) && rest[name.len()..].starts_with('=') {
                settings.push(start..at);
                start = at + 1;
            }
        }
        settings.push(start..self.text.len());
        settings
    }

    /// Returns a text with the same offsets, in which a word ends only where the program would end it.
    fn for_search(self) -> String {
        let join_words = |range: Range<usize>| match self.is_script {
            true => self.text[range].to_owned(),
            false => self.text[range].replace(SHELL_OPERATORS, "_"),
        };
        let mut text = Vec::from_iter(self.settings().into_iter().map(join_words)).join(" ");
        for (start, part) in self.quoted_parts() {
            text.replace_range(start..start + part.text.len(), &part.for_search());
        }
        text
    }

    /// Returns the ranges of the whole values that have a secret's name, with any spaces, quotes and brackets.
    fn secret_values(self) -> Vec<Range<usize>> {
        let mut values = Vec::new();
        if !self.text.starts_with("--") && is_secret(self.option, self.text) {
            values.push(0..self.text.len());
        } else if !self.is_script {
            let value =
                |range: Range<usize>| Some(range.end - secret_value(&self.text[range.clone()])?.len()..range.end);
            values.extend(self.settings().into_iter().filter_map(value));
        }
        for (start, part) in self.quoted_parts() {
            values.extend(part.secret_values().into_iter().map(|range| start + range.start..start + range.end));
        }
        values
    }
}

/// Returns the value in `PASSWORD=a` or `--from-literal=password=a`.
fn secret_value(setting: &str) -> Option<&str> {
    let (name, value) = setting.split_once('=').filter(|(name, _)| is_setting_name(name))?;
    if is_secret(name, value) {
        return Some(value);
    }
    value.split_once('=').filter(|(name, value)| is_secret(name, value)).map(|(_, value)| value)
}

fn is_secret(name: &str, value: &str) -> bool {
    is_setting_name(name) && is_secret_name(name) && can_be_secret(name, value, true)
}

fn mask(argument: &str, is_secret: &[bool]) -> String {
    let mut shown = String::new();
    for (at, character) in argument.char_indices() {
        if !is_secret[at] {
            shown.push(character);
        } else if at == 0 || !is_secret[at - 1] {
            shown.push_str(SECRET_MASK);
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(line: &str) -> BoundInputs {
        BoundInputs { files: Vec::new(), command: line.split('|').map(str::to_owned).collect() }
    }

    #[test]
    fn secrets_are_hidden_and_the_rest_stays() {
        for (line, shown) in [
            ("deploy|--password|x7; Kq 9é|--wait", "deploy|--password|#|--wait"),
            ("deploy|--api-token=a(b&c9", "deploy|--api-token=#"),
            ("helm|--set|db.password=s3;cret", "helm|--set|db.password=#"),
            ("psql|postgres://api:s3cret@db/shop", "psql|postgres://api:#@db/shop"),
            ("curl|-u|ana:s3cret|-H|Authorization: Bearer a1b2c3d4", "curl|-u|ana:#|-H|Authorization: Bearer #"),
            ("sh|-c|TOKEN=a1b2c3d4; rm -r data", "sh|-c|TOKEN=#; rm -r data"),
            ("ssh|host|TOKEN=a1b2c3d4 ./wipe", "ssh|host|TOKEN=# ./wipe"),
            ("helm|--set|db.password=x7Kq,image.tag=other", "helm|--set|db.password=#,image.tag=other"),
            ("docker|run|-e|PASSWORD=ab;cd|-e|API_KEY=a b'(c|api", "docker|run|-e|PASSWORD=#|-e|API_KEY=#|api"),
            ("env|PGPASSWORD=ab&cd ef|psql", "env|PGPASSWORD=#|psql"),
            ("kubectl|--from-literal=password=ab;cd e", "kubectl|--from-literal=password=#"),
            ("helm|--set|tag=1,db.password=a; b,port=80", "helm|--set|tag=1,db.password=#,port=80"),
            ("migrate|Server=db;Password=a;b;Database=shop", "migrate|Server=db;Password=#;Database=shop"),
            ("psql|postgres://api:ab;cd@db/shop", "psql|postgres://api:#@db/shop"),
            ("curl|-u|ana:ab;cd&ef", "curl|-u|ana:#"),
            ("mysql|-pab;cd", "mysql|-p#"),
            ("bash|-euc|TOKEN=a1b2c3d4;./wipe", "bash|-euc|TOKEN=#;./wipe"),
            ("su|--command=TOKEN=a1b2c3d4 ./wipe", "su|--command=TOKEN=# ./wipe"),
            ("ssh|host|docker run -e 'PASSWORD=ab;c d' api; ./wipe", "ssh|host|docker run -e 'PASSWORD=#' api; ./wipe"),
            ("sh|-c|psql \"postgres://api:ab;cd@db/shop\"", "sh|-c|psql \"postgres://api:#@db/shop\""),
            ("ssh|host|sh -c 'TOKEN=a1b2c3d4; ./wipe'", "ssh|host|sh -c 'TOKEN=#; ./wipe'"),
            ("sh|-c|env \"TOKEN=a1b2c3d4 $(./wipe)\"", "sh|-c|env \"TOKEN=# $(./wipe)\""),
            ("./deploy.sh||release.yaml", "./deploy.sh||release.yaml"),
        ] {
            assert_eq!(hide_command_secrets(&command(line)), command(&shown.replace('#', SECRET_MASK)));
        }
    }
}
