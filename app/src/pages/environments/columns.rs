//! Arranges environments in a few columns, although projects name them differently.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use governance::support::names::key;
use governance::wire::coverage::CoverageItem;

/// Besides these, there is one column for production and one for all other names.
const MAX_NAMED_COLUMNS: usize = 2;

/// In the order of a release.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    OtherNames,
    Development,
    Unknown,
    Staging,
    Production,
}

impl Stage {
    fn from_key(name: &str) -> Self {
        if ["stag", "stg", "pre", "uat"].iter().any(|start| name.starts_with(start)) {
            Self::Staging
        } else if ["dev", "local", "sandbox"].iter().any(|start| name.starts_with(start)) {
            Self::Development
        } else {
            Self::Unknown
        }
    }
}

pub(super) struct Columns {
    pub(super) titles: Vec<String>,
    stages: Vec<Stage>,
    /// The index of each item's column.
    pub(super) of_items: Vec<usize>,
}

impl Columns {
    /// Puts production first.
    pub(super) fn new<'a>(items: impl Iterator<Item = &'a CoverageItem>) -> Self {
        Self::from_names(items.map(|item| (environment_name(item), item.production)).collect())
    }

    /// Orders the columns as a release passes them, with production last.
    pub(super) fn in_release_order(self) -> Self {
        let mut order = Vec::from_iter(0..self.titles.len());
        order.sort_by_key(|index| self.stages[*index]);
        let position = |index: &usize| order.iter().position(|old| old == index).unwrap_or_default();
        Self {
            titles: order.iter().map(|index| self.titles[*index].clone()).collect(),
            stages: order.iter().map(|index| self.stages[*index]).collect(),
            of_items: self.of_items.iter().map(position).collect(),
        }
    }

    fn from_names(names: Vec<(&str, bool)>) -> Self {
        let mut counts = BTreeMap::<String, (usize, &str)>::new();
        for (name, _) in names.iter().filter(|(_, is_production)| !is_production) {
            counts.entry(key(name)).or_insert((0, name)).0 += 1;
        }
        let mut common: Vec<_> = counts.into_iter().collect();
        // The reverse order of names puts staging before development.
        common.sort_by(|(one, (count, _)), (other, (other_count, _))| {
            (Reverse(count), other).cmp(&(Reverse(other_count), one))
        });
        let has_others = common.len() > MAX_NAMED_COLUMNS + 1;
        common.truncate(if has_others { MAX_NAMED_COLUMNS } else { common.len() });

        let production =
            names.iter().any(|(_, is_production)| *is_production).then(|| t!(coverage.production).to_owned());
        let first_named = usize::from(production.is_some());
        let column = |(name, is_production): &(&str, bool)| match (is_production, key(name)) {
            (true, _) => 0,
            (false, name) => first_named + common.iter().position(|(known, _)| *known == name).unwrap_or(common.len()),
        };
        let named = common.iter().map(|(_, (_, name))| governance::support::letters::capital(name));
        let stages = production.iter().map(|_| Stage::Production);
        let stages = stages.chain(common.iter().map(|(name, _)| Stage::from_key(name)));
        let stages = stages.chain(has_others.then_some(Stage::OtherNames)).collect();
        let titles = production.into_iter().chain(named).chain(has_others.then(|| t!(coverage.other).to_owned()));
        Self { titles: titles.collect(), stages, of_items: names.iter().map(column).collect() }
    }
}

pub(super) fn environment_name(item: &CoverageItem) -> &str {
    item.target.environment.as_deref().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_names_for_production_share_a_column_and_so_do_rare_names() {
        let names = ["prod", "live", "staging", "Staging", "dev", "dev", "qa", "uat"];
        let columns = Columns::from_names(names.iter().enumerate().map(|(index, name)| (*name, index < 2)).collect());
        assert_eq!(columns.titles, ["Production", "Staging", "Dev", "Other"]);
        assert_eq!(columns.of_items, [0, 0, 1, 1, 2, 2, 3, 3]);
        let columns = columns.in_release_order();
        assert_eq!(columns.titles, ["Other", "Dev", "Staging", "Production"]);
        assert_eq!(columns.of_items, [3, 3, 2, 2, 1, 1, 0, 0]);
    }
}
