using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The script behind <c>./mk test</c>, in a tree with one class of tests. Its <c>dotnet</c> builds nothing, and reports one passed
/// test for each run.</summary>
[Trait("Part", "long")]
public sealed class RunnerTests : IAsyncLifetime
{
    private const string Dotnet = """
        #!/bin/sh
        [ "$1" = test ] || exit 0
        echo "budget=$MK_TEST_BUDGET" >>runs
        name=$(echo "$*" | sed 's/.*LogFileName=\([^ ]*\).*/\1/')
        for word; do case $word in *.dll) echo "\"$word\"" ;; esac; done >artifacts/test-results/$name
        case $name in *Empty*) ;; *) echo '<UnitTestResult testName="a" outcome="Passed">' >>artifacts/test-results/$name ;; esac
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-runner-").FullName;

    public async ValueTask InitializeAsync() => (await Shell.RunAsync($$"""
        set -e; cd {{LocalClusterFixture.Root}}
        cp -r --parents tests/run tests/Runner tests/Lint deploy/bundle tests/*/*.Tests.csproj tests/Unit/*/*.csproj {{_folder}}
        cd {{_folder}}; install -D /dev/stdin bin/dotnet
        install -D /dev/null src/Machinery/Cluster/Packages/packages.txt
        install /bin/true tests/Lint/check; touch MiniKube.sln
        install -D /bin/true tests/EndToEnd/Stock/kubectl
        install -D /bin/echo tests/EndToEnd/Machines/power-cuts
        printf '%s\n' '[Trait("Budget", "Seeds")]' 'public class SeededTests' >tests/Simulation/Seeded.cs
        echo 'public class EmptyTests' >tests/Simulation/Empty.cs
        """, input: Dotnet)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task It_says_what_it_left_out() => (await RunAsync("quick clusters")).MustSucceed().MustSay("""
        Left out, wholly or in part: privileged, integration, e2e; run: sudo ./mk test
        Left out: seeds, etcd, packages, machines; run: sudo ./mk test long
        Left out: heavy load, the native executable, the upgrade and power cuts; run: sudo ./mk test release
        Left out: the linters; run: ./mk test lint
        2 passed, 0 failed, 0 skipped
        """);

    [Fact]
    public async Task A_test_that_is_named_gets_all_of_its_seeds()
    {
        (await RunAsync("SeededTests")).MustSucceed();
        Assert.Equal(["budget=", "budget=full"], (await File.ReadAllLinesAsync($"{_folder}/runs")).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("Lint", 0, "0 passed, 0 failed")]
    [InlineData("power-cuts --list", 0, "--list")]
    [InlineData("SeededTests EmptyTests", 1, "no test has \"EmptyTests\" in its name")]
    [InlineData("quick --changed", 2, "--changed only applies to lint")]
    [InlineData("load clusters", 0, "1 passed, 0 failed")]
    [InlineData("release seeds nothing", 2, "\"nothing\" is not a part of the release tests")]
    [InlineData("Nothing", 2, "\"Nothing\" is not a part")]
    public async Task Its_exit_code_follows_from_its_arguments(string arguments, int exitCode, string text) =>
        Assert.Equal(exitCode, (await RunAsync(arguments)).MustSay(text).ExitCode);

    [Fact]
    public async Task The_release_tests_resume_with_what_has_not_passed_on_this_source()
    {
        const string Parts = """
            #!/bin/sh
            echo "$*" | sed 's/ --package.*//' >>artifacts/ran
            [ "$1" != load ] || [ -e artifacts/mended ] || exit 1
            echo '2 passed, 0 failed, 0 skipped'
            """;
        (await Shell.RunAsync($"cd {_folder}; mkdir artifacts; cat >tests/run; install /bin/echo mk", input: Parts)).MustSucceed();

        (await ReleaseAsync("", "long")).MustSucceed().MustSay("Not passed on this source yet: own-controllers, load, native,");
        Assert.Equal(["seeds", "etcd", "packages", "machines"], await RanAsync());

        (await ReleaseAsync("", "")).MustFail().MustSay("✗ load").MustSay("20 passed, 1 failed");
        Assert.Equal(
            ["own-controllers", "load", "native", "native", "native", "upgrade", "cloud", "sick-disks", "remedies",
                "breakages", "power-cuts"],
            await RanAsync());

        (await ReleaseAsync("touch artifacts/mended;", "")).MustSucceed().MustSay("All parts have passed");
        Assert.Equal(["load"], await RanAsync());

        (await ReleaseAsync("echo >>MiniKube.sln;", "--list")).MustSucceed().MustSay("seeds has not passed");

        Task<ToolResult> ReleaseAsync(string before, string arguments) =>
            Shell.RunAsync($"cd {_folder}; rm -f artifacts/ran; {before} tests/Runner/release {arguments}");

        async Task<IEnumerable<string>> RanAsync() =>
            (await File.ReadAllLinesAsync($"{_folder}/artifacts/ran")).Select(arguments => arguments.Split(' ')[0]);
    }

    [Theory]
    [InlineData("1. Run:\n\n   ```sh\n   mk up\n   ```\n", "")]
    [InlineData("Do this. ```sh\nmk up\n```\n", "page.md:1: error: a fence must begin its line")]
    [InlineData("```sh\nmk up\n\n```text\nok\n```\n", "page.md:4: error: a closing fence must be alone on its line")]
    [InlineData("Text\n\n```sh\nmk up\n", "page.md:3: error: this code block is never closed")]
    public async Task The_lint_finds_a_misplaced_code_fence(string page, string error)
    {
        var run = await Shell.RunAsync($"cd {_folder}; cat >page.md; awk -f tests/Lint/fences.awk page.md", input: page);

        Assert.Equal(error.Length == 0 ? 0 : 1, run.MustSay(error).ExitCode);
    }

    private Task<ToolResult> RunAsync(string arguments) =>
        Shell.RunAsync($"cd {_folder}; env -u MK_TEST_BUDGET PATH=$PWD/bin:$PATH tests/run {arguments}");
}
