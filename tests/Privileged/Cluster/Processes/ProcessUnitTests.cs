using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Processes;

/// <summary>A <see cref="ClusterProcess"/> behaves the same when systemd keeps it.</summary>
public sealed class ProcessUnitTests : IDisposable
{
    private const string Cancel = "stop --no-block mk-store.service";

    private readonly FakeSystemd _systemd = new();

    public void Dispose() => _systemd.Dispose();

    [Fact]
    public async Task A_killed_process_stays_down_until_it_is_started()
    {
        var process = await StartAsync("sleep", "600");
        Assert.False(await process.StartAsync(default));

        Assert.True(process.Kill());
        await WaitForTheUnitAsync();

        Assert.Contains(Cancel, _systemd.Calls);
        Assert.Equal((false, true, null), (process.IsRunning, process.IsStopped, process.ReadRecord()!.Failure));
        Assert.True(await process.StartAsync(default));
        Assert.Equal((true, false, 1), (process.IsRunning, process.IsStopped, process.ReadRecord()!.Restarts));
        Assert.True(await process.StopAsync(default));
        Assert.False(await process.StopAsync(default));
    }

    [Fact]
    public async Task A_failure_is_recorded_and_left_to_systemd()
    {
        var process = await StartAsync("sleep", "600");

        process.Send(Signal.Kill);
        await WaitForTheUnitAsync();

        Assert.DoesNotContain(Cancel, _systemd.Calls);
        Assert.Equal((false, "killed by SIGKILL"), (process.IsStopped, process.ReadRecord()!.Failure));
        await process.StartAsync(default);
        Assert.Null(process.ReadRecord()!.Failure);
        await process.StopAsync(default);
    }

    [Fact]
    public async Task The_reason_of_a_failure_is_the_message_before_the_restart()
    {
        var process = await InstallAsync(_systemd.Program("failing", "#!/bin/sh\necho no space left; exit 3"));

        await _systemd.Host.RunAsync(["start", "--no-block", process.Spec.Unit!], default);
        await WaitForTheUnitAsync();
        await File.AppendAllTextAsync(process.Spec.LogFile, "started again\n");

        Assert.Equal("exit code 3: no space left", process.ReadRecord()!.Failure);
        Assert.StartsWith("--groups 41000\n", await File.ReadAllTextAsync(process.Spec.LogFile), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_by_systemctl_is_no_failure_and_does_not_cancel_its_restart()
    {
        var process = await StartAsync("sleep", "600");

        (await _systemd.SuperviseAsync(["halt", process.Name], ("MAINPID", "7"))).Require();
        process.Send(Signal.Kill);
        await WaitForTheUnitAsync();

        Assert.DoesNotContain(Cancel, _systemd.Calls);
        Assert.Equal((true, null), (process.IsStopped, process.ReadRecord()!.Failure));
    }

    [Fact]
    public async Task A_process_starts_with_its_current_plan()
    {
        var planned = (await InstallAsync("false")).Spec with { FileName = "sleep", Arguments = ["600"] };
        var process = new ClusterProcess(planned, _systemd.Paths, TimeProvider.System) { Systemd = _systemd.Host };

        await process.StartAsync(default);

        Assert.Contains("daemon-reload", _systemd.Calls);
        Assert.True(await process.StopAsync(default));
    }

    [Fact]
    public async Task Without_units_a_start_is_refused()
    {
        var process = new ClusterProcess(_systemd.Spec("store", "true"), _systemd.Paths, TimeProvider.System) { Systemd = _systemd.Host };

        Assert.Contains("mk up", (await Assert.ThrowsAsync<ClusterException>(() => process.StartAsync(default))).Message,
            StringComparison.Ordinal);
        Assert.False(await process.StopAsync(default));
        Assert.Empty(_systemd.Calls);
    }

    [Fact]
    public void A_record_of_an_earlier_boot_matches_no_process()
    {
        var self = new ProcessRecord { Pid = Environment.ProcessId, StartTicks = ProcessStat.Read(Environment.ProcessId)!.StartTicks };

        Assert.NotNull(new ProcessFinder().Find(self));
        Assert.NotNull(new ProcessFinder().Find(self with { BootId = ProcessFinder.BootId }));
        Assert.Null(new ProcessFinder().Find(self with { BootId = Guid.Empty.ToString() }));
    }

    /// <summary>The fake's <c>stop</c> only waits until the unit's last command has ended.</summary>
    private Task WaitForTheUnitAsync() => _systemd.Host.RunAsync(["stop", "mk-store.service"], default);

    private async Task<ClusterProcess> InstallAsync(params string[] command)
    {
        var spec = _systemd.Spec("store", command);
        await _systemd.Units.InstallAsync([spec], default);
        return new ClusterProcess(spec, _systemd.Paths, TimeProvider.System) { Systemd = _systemd.Host };
    }

    private async Task<ClusterProcess> StartAsync(params string[] command)
    {
        var process = await InstallAsync(command);
        Assert.True(await process.StartAsync(default));
        return process;
    }
}
