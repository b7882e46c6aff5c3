//! Finds the images of a payload that describes a state.

use std::collections::BTreeSet;

use super::harmless::{is_harmless, is_image_key};
use super::tree::Node;
use super::yaml::Documents;
use governance::payloads::change_summary::ReleaseImages;
use governance::payloads::change_summary::{Image, ImagePlace};

/// Limits the size of what is stored.
const MAX_IMAGES: usize = 100;

/// The secrets of `documents` must be marked.
pub(super) fn images(documents: &Documents<'_>) -> ReleaseImages {
    let mut found = BTreeSet::new();
    for document in &documents.complete {
        collect(document, None, &mut found);
    }
    ReleaseImages(found)
}

/// `own_key` is `None` for a document, and empty for an item of a list.
fn collect(node: &Node<'_>, own_key: Option<&str>, found: &mut BTreeSet<Image>) {
    if node.is_secret || found.len() >= MAX_IMAGES {
        return;
    }
    for (key, value) in node.entries() {
        if found.len() < MAX_IMAGES {
            found.extend(read_entry(node, key, value).map(|image| name_by_keys(image, own_key, key)));
        }
        collect(value, Some(key), found);
    }
    for item in node.items() {
        collect(item, Some(""), found);
    }
}

/// Names an image without a repository: `redis.image.tag` and `redisImageTag` are both Redis's.
fn name_by_keys(mut image: Image, parent_key: Option<&str>, key: &str) -> Image {
    let key = key.to_ascii_lowercase();
    let prefix = key.split_once("image").map_or("", |(prefix, _)| prefix.trim_end_matches(['_', '-']));
    if parent_key.is_none() && prefix.is_empty() {
        image.place = ImagePlace::TopLevel;
    } else if image.name.is_empty() {
        let name = if prefix.is_empty() { parent_key.unwrap_or_default() } else { prefix };
        image.name = if is_harmless("image", name) { name.to_owned() } else { String::new() };
    }
    image
}

/// Reads `image: shop:1.0`, Helm's `image: { repository: shop, tag: 1.0 }` and `imageTag`, and Kustomize's `newTag`.
/// An image that can't be read has no version. It still counts, so that a sidecar isn't taken for the only one.
fn read_entry(parent: &Node<'_>, key: &str, value: &Node<'_>) -> Option<Image> {
    if key == "newTag" {
        return Some(from_parts(parent.get("name"), Some(value)));
    }
    if key.to_ascii_lowercase().ends_with("imagetag") {
        return Some(from_parts(None, Some(value)));
    }
    if !is_image_key(key) {
        return None;
    }
    if value.is_map() {
        return Some(from_parts(value.get("repository"), value.get("tag")));
    }

    // `pullImage: true` is a switch.
    let is_switch = value.is_null() || matches!(value.text()?, "true" | "false");
    (!is_switch).then(|| Image::parse(harmless_text(value, "image").unwrap_or_default()))
}

fn from_parts(repository: Option<&Node<'_>>, tag: Option<&Node<'_>>) -> Image {
    let repository = repository.and_then(|repository| harmless_text(repository, "image")).unwrap_or_default();
    match tag.and_then(|tag| harmless_text(tag, "tag")) {
        Some(tag) => Image::parse(&format!("{repository}:{tag}")),
        None => Image::parse(repository),
    }
}

fn harmless_text<'n>(node: &'n Node<'_>, key: &str) -> Option<&'n str> {
    let text = node.text().filter(|text| !text.is_empty() && !node.is_null())?;
    (!node.is_secret && is_harmless(key, text)).then_some(text)
}
