//! The policy editor's choice of environments.

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EnvironmentChoice {
    All,
    /// Names without commas.
    Named(Vec<String>),
    /// The names in the picker below the select.
    Chosen,
}

impl EnvironmentChoice {
    pub fn parse(value: &str) -> Self {
        match value.strip_prefix("named:") {
            Some(names) => Self::Named(names.split(',').map(str::to_owned).collect()),
            None if value == "all" => Self::All,
            None => Self::Chosen,
        }
    }

    pub fn value(&self) -> String {
        match self {
            Self::All => "all".to_owned(),
            Self::Named(names) => format!("named:{}", names.join(",")),
            Self::Chosen => "chosen".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_choice_round_trips_through_its_form_value() {
        let named = EnvironmentChoice::Named(vec!["live".into(), "production".into()]);
        for choice in [EnvironmentChoice::All, named, EnvironmentChoice::Chosen] {
            assert_eq!(EnvironmentChoice::parse(&choice.value()), choice);
        }
    }
}
