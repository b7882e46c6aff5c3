//! A bit set, for fast unions, differences and subset tests on the thousands of times and targets that policies cover.

/// A set of indexes below a fixed length.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct BitSet {
    words: Vec<u64>,
}

const WORD_BITS: usize = u64::BITS as usize;

impl BitSet {
    pub(super) fn empty(length: usize) -> Self {
        Self { words: vec![0; length.div_ceil(WORD_BITS)] }
    }

    /// Builds the set of indexes below `length` for which `predicate` is true.
    pub(super) fn from_fn(length: usize, predicate: impl Fn(usize) -> bool) -> Self {
        let mut bits = Self::empty(length);
        for index in (0..length).filter(|index| predicate(*index)) {
            bits.words[index / WORD_BITS] |= 1 << (index % WORD_BITS);
        }
        bits
    }

    pub(super) fn contains(&self, index: usize) -> bool {
        self.words[index / WORD_BITS] & (1 << (index % WORD_BITS)) != 0
    }

    pub(super) fn union(&self, other: &Self) -> Self {
        self.combine(other, |a, b| a | b)
    }

    pub(super) fn intersection(&self, other: &Self) -> Self {
        self.combine(other, |a, b| a & b)
    }

    pub(super) fn difference(&self, other: &Self) -> Self {
        self.combine(other, |a, b| a & !b)
    }

    fn combine(&self, other: &Self, join: impl Fn(u64, u64) -> u64) -> Self {
        Self { words: self.words.iter().zip(&other.words).map(|(a, b)| join(*a, *b)).collect() }
    }

    /// Iterates over the indexes in ascending order.
    pub(super) fn iter(&self) -> impl Iterator<Item = usize> {
        self.words.iter().enumerate().flat_map(|(index, word)| {
            (0..WORD_BITS).filter(move |bit| word & (1 << bit) != 0).map(move |bit| index * WORD_BITS + bit)
        })
    }

    /// Returns the smallest index.
    pub(super) fn first(&self) -> Option<usize> {
        let index = self.words.iter().position(|word| *word != 0)?;
        Some(index * WORD_BITS + self.words[index].trailing_zeros() as usize)
    }
}
