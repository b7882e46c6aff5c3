//! The texts that the crate `reader` writes into a summary, and that this crate recognizes in a stored one.

pub const NO_BEFORE: &str = t!(summaries.no_before);

pub fn partly_read(counts: &str) -> String {
    t!(summaries.partly_read, counts)
}

pub fn destroy(name: &str) -> String {
    t!(summaries.destroy, name)
}

pub fn remove(name: &str) -> String {
    t!(summaries.remove, name)
}

pub fn replace(name: &str) -> String {
    t!(summaries.replace, name)
}

pub fn create(name: &str) -> String {
    t!(summaries.create, name)
}

pub fn apply(name: &str) -> String {
    t!(summaries.apply, name)
}

pub fn unnamed_changes(count: usize) -> String {
    t!(summaries.unnamed_changes, count)
}

pub fn several_objects(names: &str, changes: &str) -> String {
    t!(summaries.several_objects, names, changes)
}
