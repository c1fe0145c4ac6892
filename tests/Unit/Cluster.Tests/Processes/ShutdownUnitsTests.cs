using System.Diagnostics;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Cluster.Tests.Processes;

public sealed class ShutdownUnitsTests : IDisposable
{
    private readonly FakeSystemd _systemd = new();

    public void Dispose() => _systemd.Dispose();

    [Theory]
    [InlineData("2m", "shut-down 165 mk-kubelet.service a ", "end-pods 120 ")]
    [InlineData("0s", "ExecStop=/bin/true", "end-pods 30 ")]
    public async Task The_kubelets_flag_sets_the_time_for_the_pods(string period, string first, string last)
    {
        await InstallAsync("--shutdown-grace-period=30s", $"--shutdown-grace-period={period}");

        Assert.Contains(first, Unit("mk-shutdown.service"), StringComparison.Ordinal);
        Assert.Contains(last, Unit("mk-pods.service"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0s", "0s")]
    [InlineData("2m", "10s")]
    public void Critical_pods_get_no_share_of_a_very_short_period(string period, string share)
    {
        var spec = Component.All.Single(c => c.Name == "kubelet")
            .WithFlags(new ClusterSpec().On(new MachineSpec { Name = "m1", Address = "192.0.2.1" }), [$"--shutdown-grace-period={period}"]);
        Assert.Contains($"--shutdown-grace-period-critical-pods={share}",
            spec.Plan.Processes(_systemd.Paths).SelectMany(p => p.Arguments));
    }

    [Fact]
    public async Task The_users_configuration_file_sets_it_too()
    {
        var file = Path.Combine(_systemd.Paths.Root, "kubelet.yaml");
        await File.WriteAllTextAsync(file, "shutdownGracePeriod: 5m");
        var yielding = KubeletProcess.YieldToFile(["config"], new ClusterSpec().Plan);

        await InstallAsync(["--shutdown-grace-period=40s", .. yielding, $"--config={file}"]);

        Assert.Contains("end-pods 300 ", Unit("mk-pods.service"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pods_stop_before_any_process_and_systemd_leaves_their_slices_alone()
    {
        await InstallAsync("--shutdown-grace-period=30s");

        Assert.Matches("(?m)^After=.* mk-store.service mk-kubelet.service$", Unit("mk-shutdown.service"));
        Assert.Contains("\nAfter=multi-user.target ", Unit("mk-shutdown.service"), StringComparison.Ordinal);
        Assert.Contains("\nDefaultDependencies=no\n", Unit("kubepods-.slice.d/mk.conf"), StringComparison.Ordinal);
        await _systemd.Units.RemoveAsync(default);
        Assert.Empty(Directory.GetFileSystemEntries(_systemd.Host.Units));
    }

    [Theory]
    [InlineData("a Ready\nb Ready", 39)]
    [InlineData("a Ready\nb NotReady\nc Ready,SchedulingDisabled", 40)]
    [InlineData("", 40)]
    public async Task The_kubelet_is_told_whether_another_node_can_take_its_pods(string nodes, int signal)
    {
        await InstallAsync();
        using var kubelet = Process.Start("sleep", "1000");
        var mk = _systemd.Program("mk", $"#!/bin/sh\necho '{nodes}'");
        _systemd.Program("systemctl", $"#!/bin/sh\nif [ $1 = show ]; then echo {kubelet.Id}; else echo stopping; fi");

        (await _systemd.SuperviseAsync(["shut-down", "600", "unit", "a", mk, "config"], PathWith(mk))).Require();

        await kubelet.WaitForExitAsync();
        Assert.Equal(128 + signal, kubelet.ExitCode);
    }

    [Fact]
    public async Task Without_a_kubelet_only_the_main_process_of_a_container_gets_the_signal()
    {
        await InstallAsync();
        var program = _systemd.Program("parent", """
            #!/bin/sh
            sleep 1000 & child=$!
            trap 'kill -USR1 $child; wait $child; exit $?' TERM
            echo $child
            wait
            """);
        using var parent = Process.Start(new ProcessStartInfo(program) { RedirectStandardOutput = true })!;
        var child = await parent.StandardOutput.ReadLineAsync();
        _systemd.Program("systemctl", "#!/bin/sh\necho stopping");
        _systemd.Program("find", $"#!/bin/sh\nfor pid in {child} {parent.Id}; do [ ! -e /proc/$pid ] || echo $pid; done");

        (await _systemd.SuperviseAsync(["end-pods", "600", "unit"], PathWith(program))).Require();

        await parent.WaitForExitAsync();
        Assert.Equal(128 + 10, parent.ExitCode);
    }

    private static (string, string) PathWith(string program) => ("PATH", $"{Path.GetDirectoryName(program)}:/usr/bin:/bin");

    private string Unit(string name) => File.ReadAllText(Path.Combine(_systemd.Host.Units, name));

    private Task InstallAsync(params string[] flags) => _systemd.Units.InstallAsync(
        [_systemd.Spec("store", "s"), _systemd.Spec("kubelet", ["k", "--hostname-override=a", .. flags])], default);
}
