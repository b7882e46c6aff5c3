//! Tells a member who can't start a session whom to call.

use governance::support::list::join_with_or;

use crate::components::requests::hidden_chars::reveal_hidden;

/// Further members are only counted.
const MAX_NAMES: usize = 12;

/// Returns "In an emergency, ask Ana or Bo to start a session."
pub fn describe_initiators(names: &[String]) -> String {
    let mut shown = Vec::from_iter(names.iter().take(MAX_NAMES).map(|name| reveal_hidden(name).0));
    if names.len() > MAX_NAMES {
        shown.push(t!(break_glass_start.other_initiators, count = names.len() - MAX_NAMES));
    }
    if shown.is_empty() {
        return t!(break_glass_start.no_initiators).to_owned();
    }
    t!(break_glass_start.ask_initiators, names = join_with_or(&shown))
}
