//! Describes a change for the list of those that passed under a request.

use crate::change::Change;
use crate::json::items;
use crate::review::Operation;
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::danger::Dangers;
use governance::payloads::payload::BoundInputs;
use governance::support::visible::one_line;

const MAX_DETAIL_CHARS: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passed {
    /// A line such as "Scale Deployment shop/checkout: replicas 3 → 0". It shows no secret.
    pub text: String,
    pub dangers: Dangers,
}

impl Change {
    /// Returns the title, with the command or the changed values. `summary` is that of the change's own proposal.
    pub fn passed(&self, summary: &ChangeSummary) -> Passed {
        let details = match self.operation {
            Operation::Connect => {
                let command = items(&self.after, &["command"]).iter().filter_map(|word| word.as_str());
                let bound = BoundInputs { command: command.map(str::to_owned).collect(), files: Vec::new() };
                reader::hide_command_secrets(&bound).command.join(" ")
            }
            // Its objects are listed as they pass.
            _ if self.release().is_some() => return Passed { text: self.title(), dangers: Dangers::NONE },
            _ => {
                let fields = summary.lines.iter().filter_map(|line| Some(line.text.split_once(": ")?.1));
                Vec::from_iter(fields).join("; ")
            }
        };
        let text = match details.is_empty() {
            true => self.title(),
            false => t!(titles.passed, title = self.title(), details = one_line(&details, MAX_DETAIL_CHARS)),
        };
        Passed { text, dangers: summary.dangers }
    }
}
