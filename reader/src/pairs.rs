//! Pairs removed lines with similar added lines for a side-by-side diff. A run is a block of consecutive changed lines.

use super::word_diff::{fingerprint, similarity};

pub const MAX_COMPARISONS_PER_DIFF: usize = 500_000;
const MAX_COMPARISONS_PER_RUN: usize = 2_500;

/// Pairs the removed and added lines of one run, preserving their order and maximizing similarity. Leftover lines are
/// paired by position, and so is a whole run that needs too many comparisons. `budget` counts down the line comparisons
/// that are left for the whole diff.
pub fn pair_lines(removed: &[&str], added: &[&str], budget: &mut usize) -> Vec<(Option<usize>, Option<usize>)> {
    let cost = removed.len().saturating_mul(added.len());
    let fixed = if removed.len().min(added.len()) > 1 || (cost > 0 && removed.len() != added.len()) {
        if cost > MAX_COMPARISONS_PER_RUN || cost > *budget {
            Vec::new()
        } else {
            *budget -= cost;
            best_matches(removed, added)
        }
    } else {
        Vec::new()
    };
    let mut rows = Vec::with_capacity(removed.len().max(added.len()));
    let (mut old, mut new) = (0, 0);
    for (at_old, at_new) in fixed.into_iter().chain([(removed.len(), added.len())]) {
        while old < at_old || new < at_new {
            rows.push(((old < at_old).then_some(old), (new < at_new).then_some(new)));
            (old, new) = ((old + 1).min(at_old), (new + 1).min(at_new));
        }
        if at_old < removed.len() {
            rows.push((Some(at_old), Some(at_new)));
            (old, new) = (at_old + 1, at_new + 1);
        }
    }
    rows
}

/// Returns the order-preserving pairs with the highest total similarity.
fn best_matches(removed: &[&str], added: &[&str]) -> Vec<(usize, usize)> {
    let (old, new): (Vec<_>, Vec<_>) =
        (removed.iter().map(|line| fingerprint(line)).collect(), added.iter().map(|line| fingerprint(line)).collect());
    let width = new.len() + 1;
    // best[i * width + j] is the highest total similarity of `old[i..]` and `new[j..]`.
    let mut best = vec![0; (old.len() + 1) * width];
    let mut scores = vec![0; old.len() * new.len()];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            let score = similarity(&old[i], &new[j]);
            scores[i * new.len() + j] = score;
            let paired = if score > 0 { score + best[(i + 1) * width + j + 1] } else { 0 };
            best[i * width + j] = paired.max(best[(i + 1) * width + j]).max(best[i * width + j + 1]);
        }
    }
    let (mut i, mut j) = (0, 0);
    let mut pairs = Vec::new();
    while i < old.len() && j < new.len() {
        let (score, here) = (scores[i * new.len() + j], best[i * width + j]);
        if score > 0 && here == score + best[(i + 1) * width + j + 1] {
            pairs.push((i, j));
            (i, j) = (i + 1, j + 1);
        } else if here == best[(i + 1) * width + j] {
            i += 1;
        } else {
            j += 1;
        }
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn line_is_paired_with_its_new_version() {
        let mut budget = 100;
        let removed = ["image: api:1.4.1", "replicas: 2"];
        let added = ["annotations: {}", "image: api:1.4.2", "replicas: 3"];
        let rows = pair_lines(&removed, &added, &mut budget);
        assert_eq!(rows, [(None, Some(0)), (Some(0), Some(1)), (Some(1), Some(2))]);
        assert_eq!(budget, 94);
    }

    #[test]
    fn run_over_budget_is_paired_by_position() {
        let rows = pair_lines(&["a b", "c d"], &["c d e"], &mut 0);
        assert_eq!(rows, [(Some(0), Some(0)), (Some(1), None)]);
    }

    proptest! {
        #[test]
        fn every_line_appears_once_and_in_order(removed in prop::collection::vec("[ab] [cd]", 0..8), added in prop::collection::vec("[ab] [cd]", 0..8)) {
            let removed: Vec<&str> = removed.iter().map(String::as_str).collect();
            let added: Vec<&str> = added.iter().map(String::as_str).collect();
            let rows = pair_lines(&removed, &added, &mut 1_000);
            let old: Vec<usize> = rows.iter().filter_map(|row| row.0).collect();
            let new: Vec<usize> = rows.iter().filter_map(|row| row.1).collect();
            prop_assert_eq!(old, (0..removed.len()).collect::<Vec<_>>());
            prop_assert_eq!(new, (0..added.len()).collect::<Vec<_>>());
        }
    }
}
