using MiniKube.EndToEnd.Tests.Machine;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The script <c>mk</c>, in a source tree of the user nobody. Its home has an SDK that only writes a small bundle.</summary>
public sealed class WrapperTests : IAsyncLifetime
{
    private const string Commit = "0123456789abcdef0123456789abcdef01234567";
    private const string AsUser = "setpriv --reuid nobody --regid 65534 --clear-groups env -i PATH=$PATH HOME=$PWD/../home";
    private const string Sudo = "env -i PATH=$PATH HOME=/root SUDO_USER=nobody SUDO_UID=65534 SUDO_GID=65534";
    private const string Git = "git -c user.name=test -c user.email=test@localhost -c commit.gpgSign=false";
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-wrapper-").FullName;

    public async ValueTask InitializeAsync() => (await Shell.RunAsync($$"""
        set -e; cd {{_folder}}
        mkdir -p bin home/.dotnet/sdk/11.0.100 home/.dotnet/shared/Microsoft.AspNetCore.App/11.0.0
        mkdir -p tree/src tree/protos tree/deploy/manifests tree/tests
        (cd {{LocalClusterFixture.Root}}; cp -r --parents mk VERSION global.json Directory.Build.props .gitattributes deploy/bundle {{_folder}}/tree)
        printf '#!/bin/sh\nexit 1\n' >bin/dotnet
        printf '#!/bin/sh\necho nobody:x:65534:65534::%s/home:\n' "$PWD" >bin/getent
        printf '#!/bin/sh\nmkdir -p artifacts/obj/test; exit 3\n' >tree/tests/run
        printf '#!/bin/sh\necho "uid $(id -u) runs $* with $DOTNET_ROOT"\n' >home/program
        printf '#!/bin/sh\ninstall -D ~/program ../../artifacts/bundle/mk\n' >home/.dotnet/dotnet
        chmod -R a+rX .; chmod +x bin/* tree/tests/run home/.dotnet/dotnet; chown -R 65534:65534 home tree
        """)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Theory]
    [InlineData("up --nodes 1")]
    [InlineData("reset")]
    [InlineData("drill run all")]
    [InlineData("mystery start")]
    public async Task A_command_that_needs_root_says_so_before_the_build(string command)
    {
        (await RunAsync($"{AsUser} ./mk {command}")).MustFail().MustSay($"sudo ./mk {command}\n");
        Assert.False(Directory.Exists($"{_folder}/tree/artifacts"));
        (await RunAsync($"{AsUser} ./mk {command} --help")).MustSucceed().MustSay($"uid 65534 runs {command} --help");
    }

    [Fact]
    public async Task A_simulated_cluster_needs_no_root()
    {
        (await RunAsync($"{AsUser} ./mk up --simulated")).MustSucceed().MustSay("uid 65534 runs up --simulated");
        (await RunAsync($"{AsUser} ./mk down")).MustFail().MustSay("needs root");
        var paths = new ClusterPaths($"{_folder}/home/.local/state/mk");
        MachineFolder.Create(TestKinds.Cluster(new SimulationSpec().ToCluster(), paths, TimeProvider.System));
        (await RunAsync($"chown -R 65534 ../home; {AsUser} ./mk down")).MustSucceed().MustSay("uid 65534 runs down");
        (await RunAsync($"{AsUser} ./mk down --state /nowhere")).MustFail().MustSay("needs root");
    }

    [Fact]
    public async Task Sudo_uses_the_SDK_of_the_user_and_leaves_nothing_to_root()
    {
        (await RunAsync($"{Sudo} ./mk up")).MustSucceed().MustSay($"uid 0 runs up with {_folder}/home/.dotnet\n");
        Assert.Equal(3, (await RunAsync($"{Sudo} ./mk test")).ExitCode);
        Assert.Equal("", (await RunAsync("find . ../home -user root")).MustSucceed().Output);
        (await RunAsync($"rm artifacts/bundle/.built*; {AsUser} ./mk status")).MustSucceed().MustSay("✓ build").MustSay("runs status");
    }

    [Fact]
    public async Task A_new_commit_is_recorded_without_a_build_and_archives_know_theirs()
    {
        (await RunAsync($"{AsUser} {Git} init -q && {AsUser} ./mk version")).MustSucceed().MustSay("✓ build");
        var run = await RunAsync($"""
            set -e; {AsUser} {Git} add deploy .gitattributes; {AsUser} {Git} commit -qm first
            {AsUser} git rev-parse HEAD
            {Sudo} ./mk version >/dev/null; cat artifacts/bundle/mk.commit
            mkdir ../archive; {AsUser} git archive HEAD | tar -xC ../archive
            cd ../archive; deploy/bundle/record-commit .; cat mk.commit
            """);
        var commits = run.MustSucceed().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal([commits[0], commits[0], commits[0]], commits);
        Assert.DoesNotContain("build", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"echo {Commit} >.git/HEAD")]
    [InlineData($"echo {Commit} >.git/refs/heads/main")]
    [InlineData($"echo {Commit} refs/heads/main >.git/packed-refs")]
    public async Task The_commit_is_found_in_the_files_that_Docker_sees(string write) => (await RunAsync($"""
        mkdir -p .git/refs/heads; echo 'ref: refs/heads/main' >.git/HEAD; {write}
        deploy/bundle/record-commit . && cat mk.commit
        """)).MustSucceed().MustSay(Commit);

    private Task<ToolResult> RunAsync(string script) => Shell.RunAsync($"cd {_folder}/tree; PATH={_folder}/bin:/usr/bin:/bin; {script}");
}
