//! Property tests of the proof of a release's commits.

use super::config;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use governance::delivery::pipelines::{Commit, CommitHistory, MAX_COMMIT_BYTES, MAX_COMMITS};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use sha1::{Digest, Sha1};

const BASE: &str = "0000000000000000000000000000000000000001";

/// A branch that starts after [`BASE`], as a job sends it.
struct Branch {
    /// The newest first.
    ids: Vec<String>,
    batch: Vec<u8>,
}

impl Branch {
    /// Each commit has one of `contents` after its parent.
    fn new(contents: &[Vec<u8>]) -> Self {
        let mut branch = Self { ids: Vec::new(), batch: Vec::new() };
        for content in contents {
            let parent = branch.ids.first().map_or(BASE, String::as_str);
            let object = [format!("tree {BASE}\nparent {parent}\nauthor ").as_bytes(), content].concat();
            let size = object.len();
            let id = hex::encode(Sha1::new_with_prefix(format!("commit {size}\0")).chain_update(&object).finalize());
            branch.batch = [format!("{id} commit {size}\n").as_bytes(), &object, b"\n", &branch.batch].concat();
            branch.ids.insert(0, id);
        }
        branch
    }

    fn prove(&self, batch: &[u8]) -> Vec<Commit> {
        CommitHistory::prove(&self.ids[0], &STANDARD.encode(batch)).since(BASE)
    }
}

fn branches() -> impl Strategy<Value = Vec<Vec<u8>>> {
    let piece = prop_oneof![vec(any::<u8>(), 0..40), Just(b"\n\n".to_vec()), Just(b"Ana <ana@example.com>".to_vec())];
    vec(vec(piece, 0..8).prop_map(|pieces| pieces.concat()), 1..6)
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn arbitrary_bytes_prove_nothing(bytes in vec(any::<u8>(), 0..300), size in any::<u64>(), text in ".*") {
        let branch = Branch::new(&[Vec::new()]);
        prop_assert_eq!(branch.prove(&bytes), []);
        prop_assert_eq!(branch.prove(&[format!("id commit {size}\n").as_bytes(), &bytes].concat()), []);
        prop_assert_eq!(CommitHistory::prove(&text, &text).since(&text), []);
    }

    #[test]
    fn commits_with_arbitrary_bytes_are_listed_as_plain_lines(contents in branches()) {
        let branch = Branch::new(&contents);
        let commits = branch.prove(&branch.batch);
        prop_assert!(commits.iter().map(|commit| &commit.id).eq(&branch.ids));
        for commit in commits {
            let author = commit.author.unwrap_or_default();
            prop_assert!(!author.contains('@'), "{author}");
            prop_assert!(!(author + &commit.title).contains(char::is_control));
        }
    }

    #[test]
    fn changed_bytes_give_the_same_list_or_none(contents in branches(), at in any::<Index>(), bytes in vec(any::<u8>(), 0..3)) {
        let branch = Branch::new(&contents);
        let at = at.index(branch.batch.len());
        let changed = branch.prove(&[&branch.batch[..at], &bytes, &branch.batch[at + 1..]].concat());
        prop_assert!(changed.is_empty() || changed == branch.prove(&branch.batch));
    }
}

#[test]
fn commits_past_a_limit_are_ignored() {
    let count = |contents: &[Vec<u8>]| {
        let branch = Branch::new(contents);
        branch.prove(&branch.batch).len()
    };
    assert_eq!(count(&vec![Vec::new(); MAX_COMMITS]), MAX_COMMITS);
    assert_eq!(count(&vec![Vec::new(); MAX_COMMITS + 1]), 0);
    assert_eq!(count(&[vec![b'a'; MAX_COMMIT_BYTES - 200]]), 1);
    assert_eq!(count(&[vec![b'a'; MAX_COMMIT_BYTES]]), 0);

    let branch = Branch::new(&[Vec::new()]);
    assert_eq!(branch.prove(&branch.batch.repeat(2 * MAX_COMMITS)).len(), 1);
    assert_eq!(branch.prove(&branch.batch.repeat(2 * MAX_COMMITS + 1)), []);
}
