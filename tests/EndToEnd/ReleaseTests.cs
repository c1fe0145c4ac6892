using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The script that the release workflow calls, in a clone of version 1.2.3 whose <c>./mk package</c> writes two small files.
/// </summary>
[Trait("Part", "long")]
public sealed class ReleaseTests : IAsyncLifetime
{
    private const string Git = "git -c user.name=test -c user.email=test@localhost -c commit.gpgSign=false -c tag.gpgSign=false";
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-release-").FullName;

    public async ValueTask InitializeAsync() => (await RunAsync($"""
        set -e
        install -Dt deploy/packages {LocalClusterFixture.Root}/deploy/packages/release {LocalClusterFixture.Root}/deploy/packages/version
        cp {LocalClusterFixture.Root}/.gitattributes .
        mkdir src; echo 1.2.3 >VERSION
        printf '#!/bin/sh\nfor last; do :; done\nmkdir -p $last; echo "$*" >$last/a.deb; [ $2 != rpm ] && echo b >$last/b.nupkg\n' >mk
        chmod +x mk; echo artifacts >.gitignore
        {Git} init -q; {Git} add .; {Git} commit -qm first; {Git} tag -am release v1.2.3
        """)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task The_packages_of_a_tag_get_checksums_and_outlast_a_failed_build()
    {
        (await RunAsync("deploy/packages/release v1.2.3 --quick")).MustSucceed().MustSay("artifacts/release/SHA256SUMS\n");
        (await RunAsync("deploy/packages/release v1.2.3 rpm")).MustFail();

        var checks = await RunAsync("cd artifacts/release && sha256sum --check SHA256SUMS && cut -d' ' -f1,2 a.deb");
        Assert.Equal("a.deb: OK\nb.nupkg: OK\npackage --quick\n", checks.MustSucceed().Output);
    }

    [Theory]
    [InlineData("true", "", "name a tag")]
    [InlineData("git tag v2.0.0", "v2.0.0", "the packages would have version 1.2.3")]
    [InlineData("git tag -d v1.2.3", "v1.2.3", "there is no tag v1.2.3")]
    [InlineData($"{Git} commit --allow-empty -m second", "v1.2.3", "v1.2.3 is not the commit that is checked out")]
    [InlineData("touch src/New.cs", "v1.2.3", "some changes are not committed")]
    [InlineData("true", "v1.2.3 --output=elsewhere", "--output is not supported")]
    public async Task Packages_that_would_differ_from_their_tag_are_not_built(string before, string arguments, string error)
    {
        (await RunAsync($"{before}; deploy/packages/release {arguments}")).MustFail().MustSay(error);
        Assert.False(Directory.Exists($"{_folder}/artifacts"));
    }

    [Fact]
    public async Task Packages_sort_by_version_and_then_by_the_age_of_their_source()
    {
        var versions = (await RunAsync($$"""
            set -e
            commit() { GIT_COMMITTER_DATE="$1T00:00:00Z" {{Git}} commit -qam change --allow-empty; deploy/packages/version; }
            commit 2026-01-02
            commit 2026-03-01
            touch src/New.cs; deploy/packages/version; rm src/New.cs
            echo 1.10.0 >VERSION; commit 2026-01-03
            mkdir artifacts; git archive HEAD | tar -xC artifacts; artifacts/deploy/packages/version
            """)).MustSucceed().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal("1.2.3.86400", versions[0]);
        Assert.Equal(["1.10.0.172800", "1.10.0.172800"], versions[^2..]);
        foreach (var (older, newer) in versions[..^1].Zip(versions[1..^1]))
            (await RunAsync($"dpkg --compare-versions {older} lt {newer}")).MustSucceed();
    }

    private Task<ToolResult> RunAsync(string script) => Shell.RunAsync($"cd {_folder}; {script}");
}
