//! The policy editor's choice of actions to protect.

use governance::policy::presets::ways_out;

/// The form value that means "use the checked actions".
pub const CHOSEN: &str = "chosen";

/// The actions that a policy includes and excludes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Protected {
    pub actions: Vec<String>,
    pub except_actions: Vec<String>,
}

impl Protected {
    /// Parses `only:` or `except:` followed by comma-separated action keys. Any other value selects the `checked`
    /// actions. If none is checked, the policy excludes policy changes and starting break-glass, so that an empty list
    /// locks no one out.
    pub fn read(value: &str, ticked: Vec<String>) -> Self {
        let keys = |text: &str| text.split(',').filter(|key| !key.is_empty()).map(str::to_owned).collect();
        match value.split_once(':') {
            Some(("only", actions)) => Self { actions: keys(actions), ..Self::default() },
            Some(("except", actions)) => Self { except_actions: keys(actions), ..Self::default() },
            _ if ticked.is_empty() => Self { except_actions: ways_out(), ..Self::default() },
            _ => Self { actions: ticked, ..Self::default() },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_boxes_count_only_where_the_choice_is_left_to_them() {
        let ticked = || vec!["release.deploy".to_owned()];
        assert_eq!(Protected::read(CHOSEN, ticked()).actions, ["release.deploy"]);
        assert_eq!(Protected::read("only:project.delete", ticked()).actions, ["project.delete"]);
        assert_eq!(Protected::read("except:", ticked()), Protected::default());
        assert_eq!(Protected::read(CHOSEN, Vec::new()).except_actions, ways_out());
    }
}
