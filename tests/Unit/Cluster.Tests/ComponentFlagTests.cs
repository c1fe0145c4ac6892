using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

public sealed class ComponentFlagTests : IDisposable
{
    private static readonly Component Kubelet = Component.All.Single(c => c.Kind == ProcessKind.Kubelet);
    private static readonly ClusterSpec Saved = Kubelet.WithFlags(new(), ["--max-pods=50"]);

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-flags").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void Another_issuer_of_tokens_keeps_the_tokens_of_running_pods_valid()
    {
        const string Issuer = "--service-account-issuer=";
        var spec = Component.All.Single(c => c.Kind == ProcessKind.ApiServer).WithFlags(new ClusterSpec(), [Issuer + "https://oidc.test"]);

        var server = spec.Plan.Processes(new ClusterPaths("/state")).First(p => p.Kind == ProcessKind.ApiServer);

        Assert.Equal([Issuer + "https://oidc.test", Issuer + "https://kubernetes.default.svc.cluster.local"],
            server.Arguments.Where(flag => flag.StartsWith(Issuer, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_users_flags_replace_ours_in_their_component_only()
    {
        string[] flags = ["--cluster-dns=10.0.0.1", "--cluster-dns=10.0.0.2"];
        Kubelet.WithFlags(new(), flags).Save(_paths);

        Assert.All(ClusterSpec.Load(_paths)!.Plan.Processes(_paths), p => Assert.Equal(
            p.Kind == ProcessKind.Kubelet ? flags : [], p.Arguments.Where(a => a.StartsWith("--cluster-dns", StringComparison.Ordinal))));
    }

    [Fact]
    public void The_users_taints_do_not_open_the_control_plane_to_pods()
    {
        const string Taint = "--register-with-taints=gpu:NoSchedule";
        var spec = new ClusterSpec { Layout = "kubeadm", Stores = 1, ApiServers = 1, Schedulers = 1, ControllerManagers = 1 };

        var kubelet = Kubelet.WithFlags(spec, [Taint]).Plan.Processes(_paths).Single(p => p.Name == "kubelet-control-plane-1");

        Assert.Equal([KubeletProcess.ControlPlaneTaint, Taint],
            kubelet.Arguments.Where(a => a.Contains("taints", StringComparison.Ordinal)));
    }

    [Fact]
    public void Only_the_component_with_new_flags_is_restarted() =>
        Assert.Equal([ProcessKind.Kubelet], Enum.GetValues<ProcessKind>().Where(kind => Component.Differs(kind, new(), Saved)));

    [Fact]
    public void Removed_flags_leave_no_trace() => Assert.Equal(new ClusterSpec(), Kubelet.WithFlags(Saved, []));

    [Theory]
    [InlineData("--root-dir=/elsewhere", "--root-dir cannot be set")]
    [InlineData("--help", "\"help\" is not")]
    [InlineData("--root-dir /elsewhere", "needs FLAG=VALUE")]
    public void Reserved_and_malformed_flags_are_refused(string flag, string reason) =>
        Assert.Contains(reason, Assert.Throws<ClusterException>(() => Kubelet.WithFlags(Saved, [flag])).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("--v=2", "--image-gc-high-threshold=70", true)]
    [InlineData("--image-gc-high-threshold=60", "--image-gc-high-threshold=70", false)]
    [InlineData("--v=2", "--v=4", false)]
    public void A_flag_of_mk_is_named_when_the_user_first_replaces_it(string earlier, string given, bool isReplaced)
    {
        var wanted = TestKinds.Cluster(Kubelet.WithFlags(Saved, [given]), _paths, TimeProvider.System);
        var change = new FlagChange(wanted, Kubelet.WithFlags(Saved, [earlier]), new Progress(TextWriter.Null, TimeProvider.System));

        Assert.Equal(isReplaced ? ["--image-gc-high-threshold"] : [], change.Replaced(Kubelet).Select(flag => flag.Split('=')[0]));
    }

    [Theory]
    [InlineData(false, true, 2)]
    [InlineData(false, false, 1)]
    [InlineData(true, true, 1)]
    public async Task Flags_with_which_the_start_fails_are_not_kept(bool isNew, bool failsAfterSaving, int expectedStarts)
    {
        _paths.CreateFolders();
        if (!isNew) Saved.Save(_paths);
        var wanted = TestKinds.Cluster(Kubelet.WithFlags(Saved, ["--max-pods=-1"]), _paths, TimeProvider.System);
        var change = new FlagChange(wanted, isNew ? null : Saved, new Progress(TextWriter.Null, TimeProvider.System));
        var starts = 0;

        var error = await Assert.ThrowsAsync<ClusterException>(() => change.RunAsync(cluster =>
        {
            starts++;
            if (failsAfterSaving) cluster.Spec.Save(_paths);
            return cluster == wanted ? throw new ClusterException("it has ended") : Task.CompletedTask;
        }, CancellationToken.None));

        Assert.StartsWith("it has ended", error.Message, StringComparison.Ordinal);
        Assert.Equal(expectedStarts, starts);
        Assert.Equal(isNew ? [] : Kubelet.FlagsIn(Saved), Kubelet.FlagsIn(ClusterSpec.Load(_paths)!));
    }
}
