//! Finds foldable ranges by indentation: a line folds under the nearest previous line that is indented less.

/// Returns the nesting depth of each line. A blank line gets the depth of the next non-blank line. With `yaml_items`,
/// list items nest under their key even if both have the same indentation.
pub fn line_depths<'a>(lines: impl DoubleEndedIterator<Item = &'a str>, yaml_items: bool) -> Vec<usize> {
    let mut next = 0;
    let mut depths: Vec<usize> = lines
        .rev()
        .map(|line| {
            let text = line.trim_start();
            if !text.is_empty() {
                let item = yaml_items && (text.starts_with("- ") || text.trim_end() == "-");
                next = 2 * (line.len() - text.len()) + usize::from(item);
            }
            next
        })
        .collect();
    depths.reverse();
    depths
}

/// Returns, for each line, the index of the first later line that doesn't fold under it.
pub fn fold_ends(depths: &[usize]) -> Vec<usize> {
    let mut ends = vec![depths.len(); depths.len()];
    let mut open: Vec<usize> = Vec::new();
    for (index, depth) in depths.iter().enumerate() {
        while let Some(last) = open.pop_if(|last| depths[*last] >= *depth) {
            ends[last] = index;
        }
        open.push(index);
    }
    ends
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the first and last line of each fold.
    fn fold_ranges(text: &str, yaml_items: bool) -> Vec<(&str, &str)> {
        let lines: Vec<&str> = text.lines().collect();
        let ends = fold_ends(&line_depths(lines.iter().copied(), yaml_items));
        let under =
            |(index, end): (usize, &usize)| (*end > index + 1).then(|| (lines[index].trim(), lines[end - 1].trim()));
        ends.iter().enumerate().filter_map(under).collect()
    }

    #[test]
    fn json_folds_by_its_brackets() {
        let text = "{\n  \"a\": [\n    1,\n    2\n  ],\n  \"b\": 3\n}";
        assert_eq!(fold_ranges(text, false), [("{", "\"b\": 3"), ("\"a\": [", "2")]);
    }

    #[test]
    fn yaml_folds_by_its_indentation_and_items_under_their_key() {
        let text = "spec:\n  containers:\n  - name: api\n    image: api:1\n\n  - name: log\nkind: Pod\n";
        assert_eq!(
            fold_ranges(text, true),
            [("spec:", "- name: log"), ("containers:", "- name: log"), ("- name: api", "image: api:1")]
        );
    }

    #[test]
    fn unindented_lines_do_not_fold() {
        assert_eq!(fold_ranges("a\nb\n\nc", false), []);
        assert_eq!(fold_ranges("", true), []);
        assert_eq!(fold_ends(&(0..100_000).rev().collect::<Vec<_>>()).len(), 100_000);
    }
}
