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

    public async Task InitializeAsync() => (await Shell.RunAsync($$"""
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

    public Task DisposeAsync() => Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task It_says_what_it_left_out() => (await RunAsync("quick clusters")).MustSucceed().MustSay("""
        Left out, wholly or in part: privileged, integration, e2e; run: sudo ./mk test
        Left out: machines, packages, etcd, seeds; run: sudo ./mk test long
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
    [InlineData("Nothing", 2, "\"Nothing\" is not a part")]
    public async Task Its_exit_code_follows_from_its_arguments(string arguments, int exitCode, string text) =>
        Assert.Equal(exitCode, (await RunAsync(arguments)).MustSay(text).ExitCode);

    private Task<ToolResult> RunAsync(string arguments) =>
        Shell.RunAsync($"cd {_folder}; env -u MK_TEST_BUDGET PATH=$PWD/bin:$PATH tests/run {arguments}");
}
