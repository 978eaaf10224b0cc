use std::path::PathBuf;

/// Cargo builds examples before it runs all tests, and puts them beside the tests.
pub fn example(name: &str) -> PathBuf {
    let tests = std::env::current_exe().expect("this test's file");
    tests.ancestors().nth(2).expect("the build's folder").join("examples").join(name)
}
