//! The policy editor's choice of actions to protect.

/// The form value that means "use the checked actions".
pub const CUSTOM_SELECTION: &str = "chosen";

/// The actions that a policy includes and excludes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProtectedActions {
    pub actions: Vec<String>,
    pub except_actions: Option<Vec<String>>,
}

impl ProtectedActions {
    /// Parses `only:` or `except:` followed by comma-separated action keys. Any other value selects the `checked`
    /// actions.
    pub fn parse(value: &str, checked: Vec<String>) -> Self {
        let keys = |text: &str| text.split(',').filter(|key| !key.is_empty()).map(str::to_owned).collect();
        match value.split_once(':') {
            Some(("only", actions)) => Self { actions: keys(actions), ..Self::default() },
            Some(("except", actions)) => Self { except_actions: Some(keys(actions)), ..Self::default() },
            _ => Self { actions: checked, ..Self::default() },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checkboxes_apply_only_to_a_custom_selection() {
        let ticked = || vec!["release.deploy".to_owned()];
        assert_eq!(ProtectedActions::parse(CUSTOM_SELECTION, ticked()).actions, ["release.deploy"]);
        assert_eq!(ProtectedActions::parse("only:project.delete", ticked()).actions, ["project.delete"]);
        assert_eq!(ProtectedActions::parse("except:", ticked()).except_actions, Some(Vec::new()));
        assert_eq!(ProtectedActions::parse(CUSTOM_SELECTION, Vec::new()), ProtectedActions::default());
    }
}
